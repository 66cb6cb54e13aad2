// Choosing a timeout (Freya Jónsdóttir)
package main

import "fmt"

func main() {
	const interval, delay = 200, 30 // ms
	alarms := 30.0 * 24 * 3600 * 5  // heartbeats in a month
	losses := 0
	for ; alarms >= 1; losses++ {
		alarms *= 0.01
	}
	timeout := losses*interval + delay + 20 // 20 ms to spare

	fmt.Println("timeout:", timeout)             // 850
	fmt.Println("noticed after:", timeout+delay) // 880
}

// The weakest assumption is that the sender is never late. If its garbage collector
// pauses for a second, five heartbeats are missing although the network lost none.
