"""The settings of nginx. A web chat listens only on loopback. With two machines, a request reaches it through
a relay in the nginx of its machine, with mutual TLS and the cluster's certificates."""

from collections.abc import Sequence
from typing import Final
from urllib.parse import urlsplit

from lms_cluster.lmsctl.certificates import TLS_FOLDER
from lms_cluster.lmsctl.deploy.installation import CHALLENGES, server_name
from lms_cluster.lmsctl.deploy.machines import Settings, on_loopback
from protos.shared.host_ports import port_of

_ALL_HOSTS: Final = ("", "[::]:")
"""A deployment removes the lines for IPv6 on a machine whose kernel lacks it."""
_TO_RELAY: Final = """\
        proxy_pass https://{prefix};
        proxy_ssl_certificate {tls}/client.crt;
        proxy_ssl_certificate_key {tls}/client.key;
        proxy_ssl_trusted_certificate {tls}/ca.crt;
        proxy_ssl_verify on;
        proxy_ssl_name client;
        proxy_ssl_protocols TLSv1.3;
        proxy_set_header Connection "";"""
_RELAY: Final = """\
# The relay to this machine's web chat. It passes on X-Forwarded-For, so it accepts only the cluster's nginx.
server {{
{listen}
    ssl_certificate {tls}/client.crt;
    ssl_certificate_key {tls}/client.key;
    ssl_client_certificate {tls}/ca.crt;
    ssl_verify_client on;
    ssl_protocols TLSv1.3;
    access_log off;
    if ($ssl_client_s_dn != "CN=client") {{
        return 403;
    }}

    location / {{
        proxy_pass http://{chat};
        proxy_http_version 1.1;
        client_max_body_size 0;
        proxy_request_buffering off;
        proxy_buffering off;
        error_page 502 = @down;

        location {path}calendar/ {{
            proxy_pass http://{chat};
            error_log /dev/null;
        }}
        location {path}download/ {{
            proxy_pass http://{chat};
            error_log /dev/null;
        }}
    }}
    # Hangs up. The calling nginx would count a 502 to a POST as a success, and not use the standby.
    location @down {{
        return 444;
    }}
}}
"""
_REDIRECT: Final = """
server {{
{listen}
    server_name {server_name};
    # The address of a calendar is a secret.
    access_log off;

    location / {{
        return 301 https://{name}$request_uri;
    }}
    location /.well-known/acme-challenge/ {{
        root {challenges};
    }}
}}"""


def relay_of(address: str) -> str:
    return f"{address.rpartition(':')[0]}:{port_of(address) + 1}"


def template_values(settings: Settings, url: str) -> dict[str, str]:
    """For one or two web chats. Each has its own history, so every nginx prefers the same one."""
    addresses, installation = settings.webs, settings.installation
    parts, prefix, tls = urlsplit(url), installation.prefix, f"{installation.folder}/{TLS_FOLDER}"
    name = parts.hostname or ""
    relay_hosts = _ALL_HOSTS if any(address.startswith("[") for address in addresses) else ("",)

    def listen(port: int, options: str = " ssl", hosts: Sequence[str] = _ALL_HOSTS) -> str:
        return "\n".join(f"    listen {host}{port}{options};" for host in hosts)

    if len(addresses) == 1:
        upstreams = [f"server {on_loopback(addresses[0])}"]
        forward, relays = f"        proxy_pass http://{prefix};", ""
    else:
        first, standby = map(relay_of, addresses)
        upstreams = [
            f"zone {prefix} 1m",  # otherwise each worker process chooses a web chat by itself
            f"server {first} max_fails=2 fail_timeout=60s",
            f"server {standby} backup max_fails=0",
            "keepalive 64",
        ]
        forward = _TO_RELAY.format(tls=tls, prefix=prefix)
        relays = "".join(
            _RELAY.format(
                listen=listen(port_of(relay_of(chat)), hosts=relay_hosts), tls=tls, chat=chat, path=parts.path
            )
            for chat in dict.fromkeys(map(on_loopback, addresses))
        )
    # Without --acme, the operator's own certbot may use the folder of Debian's default site.
    challenges = CHALLENGES if settings.acme else "/var/www/html"
    redirect = _REDIRECT.format(
        listen=listen(80, ""), name=name, server_name=server_name(name), challenges=challenges
    )
    return {
        "redirect": "" if parts.port else redirect,
        "upstreams": "\n".join(f"    {each};" for each in upstreams),
        "listen": listen(parts.port or 443),
        "name": server_name(name),
        "path": parts.path,
        "https": f"/etc/letsencrypt/live/{prefix}" if settings.acme else installation.https_folder,
        "prefix": prefix,
        "scheme": "https" if relays else "http",
        "forward": forward,
        "relays": relays,
    }
