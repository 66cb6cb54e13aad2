#!/bin/bash
# The steps of `lmsctl upgrade`; steps.sh reads this file. Each release has a virtual environment in
# $RELEASES, and the programs in $BIN become links to it. So no file changes under a running process.
RELEASES=$(dirname "$BIN")/releases
PREVIOUS=$(dirname "$BIN")/previous
UNITS=$SETTINGS/systemd/system
BACKUPS=/var/lib/$COURSE-backups
PROGRAMS=(homeroom-node homeroom-tutor homeroom-bot homeroom-runner homeroom lmsctl)
ROOM_KB=2000000
CATCH_UP_SECONDS=300

step_busy_times() {
  local python
  python=$(server_python)
  for i in "${!NODES[@]}"; do
    if is_running "$COURSE-node@${NODES[i]}"; then
      as_course "$python" -I - "${NODE_FOLDERS[i]}/classroom.db" <busy_times.py
      return
    fi
  done
}

step_stage() {
  local release=$RELEASES/$1
  take_turn
  [ ! -e "$release/complete" ] || return 0
  if (($(df -Pk "$BIN" | awk 'NR == 2 { print $4 }') < ROOM_KB)); then
    echo "The new programs need 2 GB of free space in $RELEASES."
    return 1
  fi
  use_proxy
  install_programs "$release" --clear
  for program in "${PROGRAMS[@]}"; do
    as_course "$release/bin/$program" --help >/dev/null
  done
  sync -f "$release"
  touch "$release/complete"
} >&2

step_progress() {
  take_turn
  if is_linked "$1" homeroom-node; then echo begun; fi
  if [ -s "$RELEASES/$1/backup" ]; then echo backed up; fi
  for service in "${SERVICES[@]}"; do
    is_running "$service" || echo "stopped $service"
    if runs_release "$1" "$service"; then echo "upgraded $service"; fi
  done
}

step_backup() {
  use_proxy
  install -d -o "$COURSE" -g "$COURSE" -m 700 "$BACKUPS"
  line=$(lmsctl backup --incremental "$BACKUPS")
  echo "${line%%: *}" >"$RELEASES/$1/backup"
}

step_name_backup() {
  cat "$RELEASES/$1/backup" 2>/dev/null || echo "see $BACKUPS"
}

step_check_restart() {
  LMSCTL_BIN=$RELEASES/$1/bin lmsctl check --restart "${NODES[0]}" || true
}

# Prints the files that the installed release writes for these options of `lmsctl prepare`.
step_service_files() {
  "$BIN/lmsctl" prepare prepared "$@" >/dev/null
  cd prepared && { grep -sH '' homeroom* nginx.conf || true; }
}

# A unit may have options that the running release lacks, so it changes only together with its program.
step_settings() {
  for i in "${!FILES[@]}"; do
    [[ ${FILES[i]} != *.service || ! -e ${FILES[i]} ]] || unset 'FILES[i]'
  done
  step_install
}

step_start_node() {
  take_turn
  change_service "$1" homeroom-node "$2"
} >&2

step_upgrade() {
  local release=$1 service=$2
  take_turn
  case $service in
    "$COURSE"-node@*)
      export LMSCTL_BIN=$RELEASES/$release/bin
      runs_release "$release" "$service" || wait_for_other_nodes "${service#*@}"
      change_service "$release" homeroom-node "$service"
      wait_until_caught_up "${service#*@}"
      ;;
    "$COURSE"-tutor*) change_service "$release" homeroom-tutor "$service" ;;
    "$COURSE"-web)
      # The two bots share a database, which the new one may convert.
      if is_running "$COURSE-telegram" && ! runs_release "$release" "$service"; then
        trap 'systemctl start "$COURSE-telegram"' EXIT
        systemctl stop "$COURSE-telegram"
      fi
      change_service "$release" homeroom-bot "$service"
      ;;
    *) systemctl try-reload-or-restart "$service" ;;
  esac
} >&2

step_finish() {
  take_turn
  for program in "${PROGRAMS[@]}"; do
    link_program "$1" "$program"
  done
  for service in "$COURSE"-{telegram,runner}; do
    if is_running "$service" && ! runs_release "$1" "$service"; then systemctl restart "$service"; fi
  done
  in_use=$(readlink -f "$BIN"/* "$PREVIOUS"/bin/*)
  for release in "$RELEASES"/*/; do
    # With a --bin such as /srv/bin, the folder may also have the releases of other software.
    [ -e "$release/bin/homeroom-node" ] || continue
    [[ $in_use == *"$(readlink -f "$release")"/* ]] || rm -rf "$release"
  done
  # The first release is in the folder itself. Nothing needs it once the way back leads to a later one.
  if [ "$BIN" = "/opt/$COURSE/bin" ] && [ -L "$PREVIOUS/bin/lmsctl" ]; then rm -rf "/opt/$COURSE/lib"; fi
} >&2

# The step of an interrupted upgrade may still be running.
take_turn() {
  exec 9<"$BIN"
  flock --timeout 1800 9
}

is_linked() {
  [ "$BIN/$2" -ef "$RELEASES/$1/bin/$2" ]
}

runs_release() {
  grep -qsaF "$RELEASES/$1/" "/proc/$(systemctl show --property MainPID --value "$2")/cmdline"
}

units_of() {
  grep -ls "^ExecStart=$BIN/$1 " "files$UNITS"/*.service | sed 's|.*/||'
}

link_program() {
  local unit
  if ! is_linked "$1" "$2"; then
    # What an earlier upgrade has left is older than the running release.
    grep -qsxF "$1" "$PREVIOUS/replaced-by" || rm -rf "$PREVIOUS"
    mkdir -p "$PREVIOUS"/{bin,units}
    echo "$1" >"$PREVIOUS/replaced-by"
    [ ! -e "$BIN/$2" ] || cp -a --remove-destination "$BIN/$2" "$PREVIOUS/bin/"
    for unit in $(units_of "$2"); do cp "$UNITS/$unit" "$PREVIOUS/units/"; done
    ln -sfT "$RELEASES/$1/bin/$2" "$BIN/$2.new"
    mv -fT "$BIN/$2.new" "$BIN/$2"
  fi
  for unit in $(units_of "$2"); do copy_file "$UNITS/$unit" root 644; done
  systemctl daemon-reload
}

restore_program() {
  local unit
  for unit in $(units_of "$1"); do cp "$PREVIOUS/units/$unit" "$UNITS/"; done
  cp -a --remove-destination "$PREVIOUS/bin/$1" "$BIN/"
  systemctl daemon-reload
}

change_service() {
  local release=$1 program=$2 service=$3 address
  address=$(address_of "$service")
  link_program "$release" "$program"
  if ! runs_release "$release" "$service"; then
    restart "$service"
  fi
  # A node may convert its data first.
  ! START_SECONDS=$CATCH_UP_SECONDS wait_for "$service" "$address" || return 0
  # Other nodes serve the course, but there may be no other web chat or tutor.
  if [ "$program" != homeroom-node ]; then
    restore_program "$program"
    restart "$service"
    if wait_for "$service" "$address"; then echo "$service runs the earlier release again."; fi
  fi
  return 1
}

address_of() {
  for i in "${!SERVICES[@]}"; do
    [ "${SERVICES[i]}" != "$1" ] || echo "${ADDRESSES[i]}"
  done
}

wait_until_caught_up() {
  local line deadline=$((SECONDS + CATCH_UP_SECONDS))
  until line=$(lmsctl check --caught-up "$1"); do
    if ((SECONDS >= deadline)) || ! is_running "$COURSE-node@$1"; then
      echo "$line"
      return 1
    fi
    sleep 1
  done
}
