#!/bin/bash
# The steps of `lmsctl deploy` on one machine. Each is idempotent, and runs as root in a temporary folder.
set -euo pipefail
umask 022
export DEBIAN_FRONTEND=noninteractive
# shellcheck source=/dev/null
source ./settings.sh
START_SECONDS=120
CHECK_SECONDS=30

# Prints facts about the machine, and changes nothing.
step_inspect() {
  [ ! -x "$BIN/lmsctl" ] || echo installed
  for each in "${NODE_FOLDERS[@]}"; do
    # A node's first start and a restore create this file. `lmsctl init` does not.
    [ ! -e "$each/classroom.db" ] || echo data
  done
  for each in "${NODES[@]}"; do
    systemctl is-active --quiet "homeroom-node@$each" || echo stopped
  done
  for file in "${FILES[@]}"; do
    if [ ! -e "$file" ] || cmp -s "$file" "files$file"; then
      continue
    elif [ "$file" = "$SECRET_FILE" ]; then
      echo foreign
    elif ! sha256sum "$file" | grep -qsxFf - "$CHECKSUMS"; then
      echo "edited $file"
    fi
  done
}

step_install() {
  use_proxy
  if [ ! -x "$BIN/lmsctl" ]; then
    install_package python3-venv
    python3 -m venv "$(dirname "$BIN")"
    "$BIN/pip" install --quiet --constraint constraints.txt ./homeroom-*.whl
  fi
  [[ " ${SERVICES[*]} " != *" nginx "* ]] || install_nginx
  id homeroom &>/dev/null || useradd --system --user-group --home-dir "$DATA" homeroom
  install -d -o homeroom -g homeroom -m 700 "$DATA"
  install -d -o root -g homeroom -m 750 "$FOLDER"
  copy_files
  systemctl daemon-reload
} >&2

step_init() {
  for i in "${!NODES[@]}"; do
    [ -e "${NODE_FOLDERS[i]}/raft.db" ] || lmsctl init --node "${NODES[i]}"
  done
}

step_start() {
  for i in "${!SERVICES[@]}"; do
    [ "${SERVICES[i]}" != nginx ] || nginx -qt
    [[ ${SERVICES[i]} != homeroom-node@* ]] || wait_for_other_nodes "${SERVICES[i]#*@}"
    systemctl enable --quiet "${SERVICES[i]}"
    systemctl reload-or-restart "${SERVICES[i]}"
    [ -z "${ADDRESSES[i]}" ] || wait_for "${SERVICES[i]}" "${ADDRESSES[i]}"
  done
  # The operator decides where this one runs.
  if systemctl is-active --quiet homeroom-telegram; then systemctl restart homeroom-telegram; fi
}

step_check() {
  use_proxy
  until line=$(lmsctl check) || ((SECONDS > CHECK_SECONDS)); do
    # More attempts with a wrong secret could lock the account at the university.
    [[ $line != *"mail: "* && $line != *"sign_in: "* ]] || break
    sleep 2
  done
  echo "$line"
}

lmsctl() {
  (cd / && umask 077 && runuser -u homeroom -- "$BIN/lmsctl" --config "$CONFIG" "$@")
}

# The file has the format of systemd, in which a password may contain $ or &. So it cannot be sourced.
use_proxy() {
  [ -e "files$FOLDER/proxy.env" ] || return 0
  while read -r line || [ -n "$line" ]; do
    if [[ $line =~ ^([A-Za-z_]+)=[\"\']?([^\"\'$'\r']*) ]]; then export "${BASH_REMATCH[1]}=${BASH_REMATCH[2]}"; fi
  done <"files$FOLDER/proxy.env"
}

install_package() {
  [ "$(dpkg-query --show --showformat "\${db:Status-Status}" "$1" 2>/dev/null)" != installed ] || return 0
  apt-get -qq update
  apt-get -qq -o DPkg::Lock::Timeout=600 install "$1" >/dev/null
}

# Each open page has up to four connections, so Debian's default is too small for a lecture hall.
install_nginx() {
  install_package nginx
  sed -i 's/worker_connections 768;/worker_connections 8192;/' /etc/nginx/nginx.conf
  grep -q '^\s*worker_rlimit_nofile' /etc/nginx/nginx.conf || sed -i '1i worker_rlimit_nofile 16384;' /etc/nginx/nginx.conf
}

copy_files() {
  # The checksum of a short password would reveal it.
  [ -e "$CHECKSUMS" ] || install -m 600 /dev/null "$CHECKSUMS"
  for i in "${!FILES[@]}"; do
    install -D -o "${OWNERS[i]}" -m "${MODES[i]}" -T "files${FILES[i]}" "${FILES[i]}.deploying"
    mv -fT "${FILES[i]}.deploying" "${FILES[i]}"
  done
  sha256sum "${FILES[@]}" >"$CHECKSUMS"
}

# Only a warning holds a restart back: a classroom that does not work may need it.
wait_for_other_nodes() {
  local line deadline=$((SECONDS + START_SECONDS))
  systemctl is-active --quiet "homeroom-node@$1" || return 0
  until line=$(lmsctl check --restart "$1") || [[ $line != "HOMEROOM WARNING"* ]]; do
    if ((SECONDS >= deadline)); then
      echo "$line. Repair that first, or stop homeroom-node@$1 to accept the pause." >&2
      return 1
    fi
    sleep 2
  done
}

# A service that does not start ends the deployment, so that the other machines keep running.
wait_for() {
  local host=${2%:*} deadline=$((SECONDS + START_SECONDS))
  until timeout 5 bash -c ": </dev/tcp/${host//[][]/}/${2##*:}" 2>/dev/null; do
    if ((SECONDS > deadline)) || ! systemctl is-active --quiet "$1"; then
      journalctl --no-pager --lines 10 --unit "$1" >&2
      echo "$1 does not listen at $2." >&2
      return 1
    fi
    sleep 0.5
  done
}

"step_$1"
