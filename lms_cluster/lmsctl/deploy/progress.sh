#!/bin/bash
# Filters for the output of long steps; steps.sh and cluster.sh read this file.
SILENCE_SECONDS=10

# Copies its input, and reports when that has been silent for a while.
show_progress() {
  local line part status began=$SECONDS
  while true; do
    status=0
    IFS= read -r -t "$SILENCE_SECONDS" part || status=$?
    line+=$part
    if ((status > 128)); then
      echo "  still working, after $((SECONDS - began)) s"
    elif ((status)); then
      [ -z "$line" ] || echo "$line"
      return 0
    else
      echo "$line"
      line=
    fi
  done
}

# Shortens the output of pip install.
count_packages() {
  local line count=0
  while read -r line; do
    case $line in
      Collecting*) ((++count % 20)) || echo "  $count packages found" ;;
      "Installing collected"*) echo "  unpacking $count packages" ;;
    esac
  done
}
