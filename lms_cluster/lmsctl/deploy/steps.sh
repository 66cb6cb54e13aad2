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
  [ ! -e "$CHECKSUMS" ] || [ ! -e "$SETTINGS/$COURSE" ] || echo deployed
  if cmp -s "$SECRET_FILE" "files$SECRET_FILE"; then echo ours; fi
  for each in "${NODE_FOLDERS[@]}"; do
    # A node's first start and a restore create this file. `lmsctl init` does not.
    [ ! -e "$each/classroom.db" ] || echo data
  done
  for each in "${NODES[@]}"; do
    systemctl is-active --quiet "$COURSE-node@$each" || echo stopped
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
  settings_of_all_courses | sed 's/^/setting /'
}

step_install() {
  use_proxy
  if [ ! -x "$BIN/lmsctl" ]; then
    install_package python3-venv
    python3 -m venv "$(dirname "$BIN")"
    "$BIN/pip" install --quiet --constraint constraints.txt ./homeroom-*.whl
  fi
  [ ! -e "files$NGINX_FILE" ] || install_nginx
  [ ! -e "files$FOLDER/web.env" ] || install_libreoffice
  id "$COURSE" &>/dev/null || useradd --system --user-group --home-dir "$DATA" "$COURSE"
  install -d -o "$COURSE" -g "$COURSE" -m 700 "$DATA"
  install -d -o root -g "$COURSE" -m 750 "$FOLDER"
  [ ! -e "$NGINX_FILE" ] || cp -p "$NGINX_FILE" earlier.conf
  copy_files
  systemctl daemon-reload
  [ ! -e "files$NGINX_FILE" ] || nginx -qt || undo_nginx
} >&2

step_init() {
  for i in "${!NODES[@]}"; do
    [ -e "${NODE_FOLDERS[i]}/raft.db" ] || lmsctl init --node "${NODES[i]}"
  done
}

step_start() {
  for i in "${!SERVICES[@]}"; do
    [[ ${SERVICES[i]} != "$COURSE"-node@* ]] || wait_for_other_nodes "${SERVICES[i]#*@}"
    systemctl enable --quiet "${SERVICES[i]}"
    systemctl reload-or-restart "${SERVICES[i]}"
    [ -z "${ADDRESSES[i]}" ] || wait_for "${SERVICES[i]}" "${ADDRESSES[i]}"
  done
  # The operator decides where this one runs.
  if systemctl is-active --quiet "$COURSE-telegram"; then systemctl restart "$COURSE-telegram"; fi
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

# Operators may have put secrets into services and web.env, so only single options leave the machine.
settings_of_all_courses() {
  grep -sH '' "$SETTINGS"/homeroom{,_*}/cluster.toml "$SETTINGS"/nginx/conf.d/homeroom{,_*}.conf || true
  grep -sHoE -e '--(port|listen)[ =]\S+|^ReadWritePaths=.*' \
    "$SETTINGS"/homeroom{,_*}/web.env "$SETTINGS"/systemd/system/homeroom*.service || true
}

lmsctl() {
  (cd / && umask 077 && runuser -u "$COURSE" -- "$BIN/lmsctl" --config "$CONFIG" "$@")
}

# The file has the format of systemd, in which a password may contain $ or &. So it cannot be sourced.
use_proxy() {
  [ -e "files$FOLDER/proxy.env" ] || return 0
  while read -r line || [ -n "$line" ]; do
    if [[ $line =~ ^([A-Za-z_]+)=[\"\']?([^\"\'$'\r']*) ]]; then export "${BASH_REMATCH[1]}=${BASH_REMATCH[2]}"; fi
  done <"files$FOLDER/proxy.env"
}

is_installed() {
  [ "$(dpkg-query --show --showformat "\${db:Status-Status}" "$1" 2>/dev/null)" = installed ]
}

install_package() {
  ! is_installed "$1" || return 0
  apt-get -qq update
  apt-get -qq -o DPkg::Lock::Timeout=600 install "$1" >/dev/null
}

# For the pages of office files, and for all scripts in the PDF with comments.
install_libreoffice() {
  local each missing=() variant=-nogui
  # The packages without windows would remove those of a desktop.
  ! is_installed libreoffice-core || variant=
  for each in libreoffice-{writer,impress,calc,math}"$variant" libfribidi0 \
    fonts-{liberation,crosextra-carlito,crosextra-caladea,noto-core,noto-cjk,noto-color-emoji}; do
    is_installed "$each" || missing+=("$each")
  done
  ((${#missing[@]})) || return 0
  apt-get -qq update
  apt-get -qq -o DPkg::Lock::Timeout=600 install --no-install-recommends "${missing[@]}" >/dev/null
}

# Each open page has up to four connections, so Debian's default is too small for a lecture hall.
install_nginx() {
  install_package nginx
  sed -i 's/worker_connections 768;/worker_connections 8192;/' /etc/nginx/nginx.conf
  grep -q '^\s*worker_rlimit_nofile' /etc/nginx/nginx.conf || sed -i '1i worker_rlimit_nofile 16384;' /etc/nginx/nginx.conf
}

# With one faulty file, nginx would serve no course after its next start.
undo_nginx() {
  rm "$NGINX_FILE"
  if [ -e earlier.conf ]; then
    cp -p earlier.conf "$NGINX_FILE"
    sha256sum "$NGINX_FILE" >>"$CHECKSUMS"
  fi
  echo "nginx refuses the new settings, and keeps its earlier ones."
  return 1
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
  systemctl is-active --quiet "$COURSE-node@$1" || return 0
  until line=$(lmsctl check --restart "$1") || [[ $line != "HOMEROOM WARNING"* ]]; do
    if ((SECONDS >= deadline)); then
      echo "$line. Repair that first, or stop $COURSE-node@$1 to accept the pause." >&2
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
