#!/bin/bash
# The certificate for HTTPS; steps.sh reads this file.

# certbot's own timer renews the certificate, through the challenge folder in the course's nginx.conf.
# nginx refuses that file until the certificate exists, so the first challenge gets a temporary one.
get_certificate() {
  local temporary=$SETTINGS/nginx/conf.d/00-$COURSE-challenge.conf status=0
  rm -f "$temporary"
  install_package certbot
  systemctl enable --quiet --now certbot.timer
  ! is_for_public_name "$SETTINGS/letsencrypt/live/$COURSE/fullchain.pem" || return 0
  register
  echo "Getting a certificate for $PUBLIC_NAME from $ACME"
  mkdir -p "$CHALLENGES"
  echo "server { $(grep -E 'listen (\S*:)?80;' "files$NGINX_FILE") server_name $SERVER_NAME; root $CHALLENGES; }" >"$temporary"
  nginx -qt && systemctl reload-or-restart nginx &&
    certbot certonly --non-interactive --server "$ACME" \
      --cert-name "$COURSE" --domain "$PUBLIC_NAME" --webroot --webroot-path "$CHALLENGES" \
      --deploy-hook 'systemctl reload nginx' &>certbot.txt || status=$?
  rm "$temporary"
  ((status == 0)) || grep -sv -e '^Hint:' -e '^$' certbot.txt || true
  ((status == 0)) || echo "There is no certificate yet. All DNS records of $PUBLIC_NAME must lead to this server, and its firewall must open the ports 80 and 443."
  return "$status"
}

# A step of its own, because its failure has nothing to do with DNS or the firewall.
register() {
  local account=files$FOLDER/eab.ini options=()
  # certbot's show_account asks the authority, and some refuse that request without the binding.
  ! compgen -G "$SETTINGS/letsencrypt/accounts/${ACME#*://}/*/regr.json" >/dev/null || return 0
  [ ! -e "$account" ] || options=(--config "$account")
  grep -qs '^email' "$account" || options+=(--register-unsafely-without-email)
  certbot register --quiet --non-interactive --agree-tos --no-eff-email --server "$ACME" "${options[@]}" && return 0
  echo "$ACME has opened no account. Check that address. If the authority needs an External Account Binding, see docs/operators/one-server.md."
  return 1
}

is_for_public_name() {
  [[ $(openssl x509 -noout -in "$1" -checkhost "$PUBLIC_NAME" 2>/dev/null) == *"does match"* ]]
}

issued_at() {
  date +%s --date "$(openssl x509 -noout -startdate -in "$1" | cut -d= -f2)"
}

# An own certificate that was renewed on the machine stays, with its key, until the folder has a newer one.
has_renewed_certificate() {
  local chain=$HTTPS_FOLDER/fullchain.pem
  [ -e "files$chain" ] && is_for_public_name "$chain" && ! was_deployed "$chain" &&
    (($(issued_at "$chain") >= $(issued_at "files$chain")))
}

# Whether the folder's certificate would replace the machine's, or serve a name that is new here.
gets_certificate() {
  local chain=$HTTPS_FOLDER/fullchain.pem
  [ -e "files$chain" ] && ! has_renewed_certificate || return 1
  ! cmp -s "$chain" "files$chain" || ! grep -qsF "server_name $SERVER_NAME;" "$NGINX_FILE"
}

keep_renewed_certificate() {
  has_renewed_certificate || return 0
  for i in "${!FILES[@]}"; do
    [[ ${FILES[i]} != "$HTTPS_FOLDER"/* ]] || unset 'FILES[i]'
  done
}
