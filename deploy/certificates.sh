#!/usr/bin/env bash
# certificates.sh DIR KIND NAME [ADDRESS...]: makes certificates for TLS within a cluster, in PEM under DIR: NAME.crt and NAME.key, and, the
# first time, the authority that signs them all, ca.crt and ca.key. KIND is silo, agent or client (schedulers, commands). ADDRESSES are the
# names and IP addresses at which others reach this silo or agent. ca.key stays where it was made; a program gets ca.crt and its own two.
#
#   deploy/certificates.sh certs silo silo1 silo1.example 10.0.0.1
#   deploy/certificates.sh certs agent agent1 10.0.0.4
#   deploy/certificates.sh certs client ada
set -euo pipefail
umask 077

usage() { sed -n '2,9s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" >&2; exit 2; }

[ $# -ge 3 ] || usage
directory="$1" kind="$2" name="$3"
shift 3
case "$kind" in
    silo|agent) [ $# -ge 1 ] || { echo "certificates: name the addresses at which others reach $name" >&2; exit 2; } ;;
    client) ;;
    *) usage ;;
esac
case "$name" in
    ca|*/*|"") echo "certificates: '$name' is not a valid NAME; choose one without a slash, other than 'ca'" >&2; exit 2 ;;
esac
command -v openssl > /dev/null || { echo "certificates: openssl is missing" >&2; exit 1; }

mkdir -p "$directory"
ca="$directory/ca" out="$directory/$name"
if [ ! -e "$ca.key" ]; then
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 -subj "/O=MesosOrleans/CN=cluster authority" \
        -addext "basicConstraints=critical,CA:TRUE,pathlen:0" -addext "keyUsage=critical,keyCertSign,cRLSign" \
        -keyout "$ca.key" -out "$ca.crt" 2> /dev/null
fi
[ ! -e "$out.key" ] || { echo "certificates: $out.key already exists; remove it to make another one" >&2; exit 1; }

usage="clientAuth" names=""
[ "$kind" = client ] || usage="serverAuth,clientAuth"
for address in "$@"; do
    if [[ "$address" =~ ^[0-9.]+$ || "$address" == *:* ]]; then type=IP; else type=DNS; fi
    names="$names${names:+,}$type:$address"
done
request="$(mktemp)"
trap 'rm -f "$request"' EXIT
# The unit says what the program is: a silo takes only silos for silos.
openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/O=MesosOrleans/OU=$kind/CN=$name" \
    -keyout "$out.key.next" -out "$request" 2> /dev/null
openssl x509 -req -in "$request" -CA "$ca.crt" -CAkey "$ca.key" -CAcreateserial -days 825 -out "$out.crt" 2> /dev/null -extfile <(
    echo "basicConstraints=critical,CA:FALSE"
    echo "keyUsage=critical,digitalSignature"
    echo "extendedKeyUsage=$usage"
    [ -z "$names" ] || echo "subjectAltName=$names"
)
mv "$out.key.next" "$out.key"
chmod 644 "$ca.crt" "$out.crt"
echo "Created the $kind certificate $out.crt and its key $out.key, signed by $ca.crt"
