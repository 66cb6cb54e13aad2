#!/bin/bash
# The steps of `lmsctl deploy` on one machine. Each is idempotent, and runs as root in a temporary folder.
set -euo pipefail
umask 022
export DEBIAN_FRONTEND=noninteractive
# shellcheck source=/dev/null
for file in settings.sh progress.sh python.sh https_steps.sh upgrade_steps.sh server_steps.sh; do source "./$file"; done
START_SECONDS=120
CHECK_SECONDS=30

# A kernel without IPv6 would refuse these lines.
if [ -e "files$NGINX_FILE" ] && [ ! -e /proc/net/if_inet6 ]; then sed -i '/^\s*listen \[::\]:/d' "files$NGINX_FILE"; fi

# Prints facts about the machine, and changes nothing.
step_inspect() {
  if [ -x "$BIN/lmsctl" ]; then echo installed; else server_python >/dev/null; fi
  [ ! -e "$CHECKSUMS" ] || [ ! -e "$SETTINGS/$COURSE" ] || echo deployed
  if cmp -s "$SECRET_FILE" "files$SECRET_FILE"; then echo ours; fi
  for each in "${NODE_FOLDERS[@]}"; do
    # A node's first start and a restore create this file. `lmsctl init` does not.
    [ ! -e "$each/classroom.db" ] || echo data
  done
  for each in "${NODES[@]}"; do
    is_running "$COURSE-node@$each" || echo stopped
  done
  for file in "${FILES[@]}"; do
    if [ ! -e "$file" ] || cmp -s "$file" "files$file"; then
      continue
    elif [ "$file" = "$SECRET_FILE" ]; then
      echo foreign
    elif [[ $file != "$HTTPS_FOLDER"/* ]] && ! was_deployed "$file"; then
      echo "edited $file"
    fi
  done
  if gets_certificate; then echo certificate; fi
  settings_of_all_courses | sed 's/^/setting /'
}

step_install() {
  use_proxy
  if [ -e "files$NGINX_FILE" ]; then
    install_nginx
    [ -z "$ACME" ] || get_certificate
  fi
  [ -x "$BIN/lmsctl" ] || install_programs "$(dirname "$BIN")"
  [ ! -e "files$FOLDER/web.env" ] || install_libreoffice
  id "$COURSE" &>/dev/null || useradd --system --user-group --home-dir "$DATA" "$COURSE"
  install -d -o "$COURSE" -g "$COURSE" -m 700 "$DATA"
  install -d -o root -g "$COURSE" -m 750 "$FOLDER"
  [ ! -e "$NGINX_FILE" ] || cp -p "$NGINX_FILE" earlier.conf
  keep_renewed_certificate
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
  # The majority may need a stopped node of this machine while another one restarts.
  for node in "${NODES[@]:1}"; do
    if is_running "$COURSE-node@${NODES[0]}" && ! is_running "$COURSE-node@$node"; then restart "$COURSE-node@$node"; fi
  done
  for i in "${!SERVICES[@]}"; do
    [[ ${SERVICES[i]} != "$COURSE"-node@* ]] || wait_for_other_nodes "${SERVICES[i]#*@}"
    systemctl enable --quiet "${SERVICES[i]}"
    restart "${SERVICES[i]}"
    [ -z "${ADDRESSES[i]}" ] || wait_for "${SERVICES[i]}" "${ADDRESSES[i]}"
  done
  # The operator decides where these run.
  for service in "$COURSE"-{telegram,runner}; do
    if is_running "$service"; then systemctl restart "$service"; fi
  done
}

step_install_restic() {
  use_proxy
  command -v restic >/dev/null || install_package restic
  command -v ssh >/dev/null || install_package openssh-client
} >&2

# The timer's service makes it, so a mistake in the settings shows now and not at night.
step_send_backup() {
  wait_until_caught_up "${NODES[0]}"
  if ! systemctl start "$COURSE-backup.service"; then
    journalctl --no-pager --lines 10 --unit "$COURSE-backup"
    return 1
  fi
} >&2

step_check() {
  use_proxy
  until line=$(lmsctl check) || ((SECONDS > CHECK_SECONDS)); do
    # More attempts with a wrong secret could lock the account at the university.
    [[ $line != *"mail: "* && $line != *"sign_in: "* ]] || break
    sleep 2
  done
  echo "${line% | *}" # without the performance data for Nagios
}

# Until the course is created, the page for that takes the web chat's port. The argument is its code's digest.
step_open_setup() {
  systemctl stop "$COURSE-web"
  systemd-run --quiet --collect --unit "$COURSE-setup" --property RuntimeMaxSec=24h \
    --property "ExecStopPost=$(command -v systemctl) start --no-block $COURSE-web" \
    "$(dirname "$(readlink -f "$BIN/lmsctl")")/python" -I -m lms_cluster.lmsctl.one_server.setup "$1"
  wait_for "$COURSE-setup" "$(address_of "$COURSE-web")"
}

step_close_setup() {
  if is_running "$COURSE-setup"; then systemctl stop "$COURSE-setup"; fi
}

# Operators may have put secrets into services and web.env, so only single options leave the machine.
settings_of_all_courses() {
  grep -sH '' "$SETTINGS"/homeroom{,_*}/cluster.toml "$SETTINGS"/nginx/conf.d/homeroom{,_*}.conf || true
  grep -sHoE -e '--(port|listen)[ =]\S+|^ReadWritePaths=.*' \
    "$SETTINGS"/homeroom{,_*}/web.env "$SETTINGS"/systemd/system/homeroom*.service || true
}

lmsctl() {
  as_course "${LMSCTL_BIN:-$BIN}/lmsctl" --config "$CONFIG" "$@"
}

as_course() {
  (cd / && umask 077 && runuser -u "$COURSE" -- "$@")
}

was_deployed() {
  sha256sum "$1" | grep -qsxFf - "$CHECKSUMS"
}

is_running() {
  systemctl is-active --quiet "$1"
}

# After several failures in a row, systemd would refuse the start.
restart() {
  systemctl reset-failed "$1" 2>/dev/null || true
  systemctl reload-or-restart "$1"
}

# The arguments are those of venv.
install_programs() {
  local python
  python=$(server_python)
  add_venv_module "$python"
  echo "Installing the Python packages, which takes a few minutes"
  rm -f "$1"/bin/python{,3} # venv would keep these links to another interpreter
  "$python" -m venv "$@"
  PIP_CACHE_DIR=${PIP_CACHE_DIR:-$PWD/pip-cache} "$1/bin/pip" install --disable-pip-version-check \
    --force-reinstall --constraint constraints.txt ./homeroom-*.whl | count_packages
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
  echo "Installing $1"
  apt_install "$1"
}

apt_install() {
  # Completes an installation that was interrupted. It fails while another one runs, for which apt waits.
  dpkg --configure --pending &>/dev/null || true
  apt-get -qq update
  apt-get -qq -o DPkg::Lock::Timeout=600 install --fix-broken --no-remove >/dev/null
  apt-get -qq -o DPkg::Lock::Timeout=600 -o APT::Keep-Downloaded-Packages=false install "$@" >/dev/null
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
  echo "Installing LibreOffice and fonts"
  apt_install --no-install-recommends "${missing[@]}"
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
    copy_file "${FILES[i]}" "${OWNERS[i]}" "${MODES[i]}"
  done
}

# The earlier checksums stay, so that neither an interruption nor the way back from an upgrade looks like an edit.
copy_file() {
  install -D -o "$2" -m "$3" -T "files$1" "$1.deploying"
  mv -fT "$1.deploying" "$1"
  was_deployed "$1" || sha256sum "$1" >>"$CHECKSUMS"
}

# Only a warning holds a restart back: a classroom that does not work may need it.
wait_for_other_nodes() {
  local line deadline=$((SECONDS + START_SECONDS))
  is_running "$COURSE-node@$1" || return 0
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
    if ((SECONDS > deadline)) || ! is_running "$1"; then
      journalctl --no-pager --lines 10 --unit "$1" >&2
      echo "$1 does not listen at $2." >&2
      return 1
    fi
    sleep 0.5
  done
}

{ "step_$1" "${@:2}" 2>&1 >&3 3>&- | show_progress >&2; } 3>&1
