"""What the formats share to find hidden parts: words for solutions, conditions and markers."""
