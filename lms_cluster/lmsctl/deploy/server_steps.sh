#!/bin/bash
# The steps of `lmsctl server`; steps.sh reads this file.
RUNNER=$COURSE-runner
RUNNER_NAME=this-server

step_up() {
  for i in "${!SERVICES[@]}"; do
    # The page for a new course has the web chat's port, and starts it afterwards.
    if [ "${SERVICES[i]}" = "$COURSE-web" ] && is_running "$COURSE-setup"; then continue; fi
    is_running "${SERVICES[i]}" || restart "${SERVICES[i]}"
  done
  for i in "${!SERVICES[@]}"; do
    [ -z "${ADDRESSES[i]}" ] || wait_for "${SERVICES[i]}" "${ADDRESSES[i]}"
  done
  for service in "$COURSE"-{telegram,runner}; do
    if systemctl is-enabled --quiet "$service" 2>/dev/null && ! is_running "$service"; then restart "$service"; fi
  done
}

# The arguments are services.
step_restart() {
  local service address
  for service in "$@"; do
    echo "Restarting $service"
    address=$(address_of "$service")
    [[ $service != "$COURSE"-node@* ]] || wait_for_other_nodes "${service#*@}"
    restart "$service"
    [ -z "$address" ] || wait_for "$service" "$address"
    [[ $service != "$COURSE"-node@* ]] || wait_until_caught_up "${service#*@}"
  done
} >&2

# Each call makes a new token, because a restore ends the earlier one. The arguments are Python packages.
step_add_runner() {
  local own=$SETTINGS/$RUNNER
  use_proxy
  install_package bubblewrap
  id "$RUNNER" &>/dev/null || useradd --system --user-group --home-dir / --shell /usr/sbin/nologin "$RUNNER"
  (($# == 0)) || "$BIN/homeroom-runner" --add "$@"
  echo "Trying the sandbox"
  (cd / && runuser -u "$RUNNER" -- "$BIN/homeroom-runner" --check 2>&1) | { grep -v 'without --cgroup' || true; }
  "$BIN/lmsctl" --config "$CONFIG" runners add "$RUNNER_NAME" --out token >/dev/null
  install -d -o "$RUNNER" -m 700 "$own"
  install -o "$RUNNER" -m 600 token "$own/token"
  copy_file "$UNITS/$RUNNER.service" root 644
  mkdir -p "$UNITS/$RUNNER.service.d"
  cat >"$UNITS/$RUNNER.service.d/shared-machine.conf" <<END
# The course comes first, and its files are hidden even if somebody changes their modes.
[Service]
CPUWeight=20
MemoryMax=40%
InaccessiblePaths=-$FOLDER -$FOLDER-deploy -$DATA -/var/lib/$COURSE-bot -$BACKUPS -$HTTPS_FOLDER -$SETTINGS/letsencrypt
END
  systemctl daemon-reload
  start_optional "$RUNNER" 'started' >/dev/null
} >&2

step_remove_runner() {
  systemctl disable --quiet --now "$RUNNER"
  [ -e "$SETTINGS/$RUNNER/token" ] || return 0
  lmsctl runners remove "$RUNNER_NAME" >/dev/null
  rm "$SETTINGS/$RUNNER/token"
} >&2

# Prints the bot's address.
step_add_telegram() {
  start_optional "$COURSE-telegram" 'https://t\.me/\w+'
}

# Starts a service, and prints the first part of its log that matches. Without one, the service stays off.
start_optional() {
  local run deadline=$((SECONDS + START_SECONDS))
  restart "$1"
  run=_SYSTEMD_INVOCATION_ID=$(systemctl show --property InvocationID --value "$1")
  until grep -Eom1 "$2" <<<"$(journalctl --output cat "$run")"; do
    if ((SECONDS > deadline)) || ! is_running "$1"; then
      systemctl disable --quiet --now "$1"
      journalctl --no-pager --output cat --lines 10 "$run" >&2
      return 1
    fi
    sleep 1
  done
  systemctl enable --quiet "$1"
}
