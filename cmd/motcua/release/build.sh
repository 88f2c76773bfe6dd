#!/usr/bin/env bash
# Builds a release from the checkout that contains this script.
#
#   cmd/motcua/release/build.sh VERSION [FOLDER]     VERSION is like v0.13.0; FOLDER defaults to dist
#
# The script writes an archive with third-party notices for each platform in MOTCUA_PLATFORMS. For
# Linux, it also writes a Debian package and a container image. SHA256SUMS lists all the files.
# The archives and the package also get the guides and their examples, which files.txt lists.
# It needs Go, git and GNU tar. The image also needs Debian's ca-certificates and tzdata. The other
# tools are pinned in the go.mod next to this script.
# It builds nothing if the changelog omits an incompatible API change; see breaks.sh.
set -euo pipefail
umask 022

if [[ ! ${1:-} =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?$ ]]; then
  sed -n '2,/^set /{/^#/p}' "$0"
  exit 2
fi
version=$1
platforms=${MOTCUA_PLATFORMS:-linux/amd64 windows/amd64 darwin/arm64}
here=$(cd "$(dirname "$0")" && pwd)
out=$(realpath --canonicalize-missing "${2:-dist}")
mkdir -p "$out"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$here/../../.."

# Give every file the time of the commit, so that the build is reproducible.
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH CGO_ENABLED=0
created=$(date --utc --date="@$SOURCE_DATE_EPOCH" +%FT%TZ)
"$here/breaks.sh"
go -C "$here" build -trimpath -o "$work/" tool
go build -trimpath -o "$work/motcua" ./cmd/motcua # for this machine, to print the help

# notice TITLE FILE... prints licence files under a title. It fails if no file is given.
notice() {
  if [ $# = 1 ]; then
    echo "$1 has no licence file" >&2
    return 1
  fi
  printf '\n======== %s\n' "$1"
  shift
  for file; do echo && cat "$file"; done
}

# notices OS ARCH prints the licences of Go and of every module that is linked into the program on that platform.
notices() {
  local module folder files
  echo "motcua $version contains the work of others, under the terms below."
  notice "Go $(go env GOVERSION)" "$(go env GOROOT)/LICENSE"
  GOOS=$1 GOARCH=$2 go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}}@{{.Version}} {{.Dir}}{{end}}{{end}}' ./cmd/motcua | sort -u |
    while read -r module folder; do
      mapfile -t files < <(find "$folder" -type f ! -name '*.go' ! -path '*/testdata/*' \
        \( -iname '*licen[cs]e*' -o -iname 'copying*' -o -iname 'notice*' -o -iname patents \) | LC_ALL=C sort)
      notice "$module" "${files[@]}"
    done
}

# manuals FOLDER SUMMARY WORD... writes a man page for the command that the words name, such as "motcua case", and for
# each of its subcommands. It converts their help.
manuals() {
  local folder=$1 summary=$2 name help word text
  shift 2
  name=$(IFS=- && echo "$*")
  help=$(env -i "$work/motcua" "${@:2}" --help --lang en)
  mkdir -p "$folder"
  {
    printf '%% "%s" 1 "%s" "motcua %s" "motcua manual"\n\n' "${name^^}" "${created%T*}" "${version#v}"
    printf '# NAME\n\n%s - %s\n\n' "$name" "$summary"
    awk -f "$here/manual.awk" <<<"$help"
  } | "$work/go-md2man" | gzip -9n >"$folder/$name.1.gz"

  sed -nE '1,/^Usage:$/d; /^  (motcua|help|completion) /d; /^  [a-z]+  /p' <<<"$help" | while read -r word text; do
    manuals "$folder" "$text" "$@" "$word"
  done
}

# image ARCH FILE writes a container image as an OCI archive. The image has no base system. Besides the program, it
# contains Mozilla's root certificates, and Viet Nam's time zone, which sets the time of the nightly backup.
image() {
  local root=$work/root-$1 layout=$work/image-$1 user=65532
  install -D -t "$root/usr/bin" "$stage/motcua"
  install -D -m 644 -t "$root/usr/share/doc/motcua" LICENSE "$stage/NOTICES.txt"
  notice "Certificate authorities" /usr/share/doc/ca-certificates/copyright >>"$root/usr/share/doc/motcua/NOTICES.txt"
  install -D -m 644 /usr/share/zoneinfo/Asia/Ho_Chi_Minh "$root/etc/localtime"
  install -d "$root/etc/ssl/certs" "$root/data"
  install -d -m 1777 "$root/tmp"
  cat /usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt"
  local tar=(tar --sort=name --mtime="$created" --numeric-owner)
  "${tar[@]}" --owner=0 --group=0 -cf "$root.tar" -C "$root" etc tmp usr
  "${tar[@]}" --owner=$user --group=$user -rf "$root.tar" -C "$root" data
  "$work/umoci" init --layout "$layout"
  "$work/umoci" new --image "$layout:$version"
  "$work/umoci" raw add-layer --image "$layout:$version" --history.created "$created" --history.created_by "build.sh $version" "$root.tar"
  "$work/umoci" config --image "$layout:$version" --no-history --created "$created" --os linux --architecture "$1" \
    --config.user $user:$user --config.workingdir /data --config.volume /data --config.entrypoint /usr/bin/motcua --config.cmd serve \
    --config.env MOTCUA_LISTEN=:8080 --config.exposedports 8080/tcp \
    --config.label org.opencontainers.image.version="$version" --config.label org.opencontainers.image.licenses=Apache-2.0
  "$work/umoci" gc --layout "$layout"
  "${tar[@]}" --owner=0 --group=0 --mode=a+rX -cf "$2" -C "$layout" blobs index.json oci-layout
}

mapfile -t shipped < <(grep '^[^#]' "$here/files.txt")
written=()
for platform in $platforms; do
  os=${platform%/*} arch=${platform#*/}
  name=motcua_${version#v}_${os}_$arch
  stage=$work/$name program=motcua archive=$name.tar.gz
  if [ "$os" = windows ]; then program=motcua.exe archive=$name.zip; fi
  echo "building $name" >&2
  GOOS=$os GOARCH=$arch go build -trimpath -ldflags "-s -w -X main.release=$version" -o "$stage/$program" ./cmd/motcua
  notices "$os" "$arch" >"$stage/NOTICES.txt"
  git -c tar.umask=022 archive --prefix="$name/" --output="$out/$archive" --add-file="$stage/$program" --add-file="$stage/NOTICES.txt" \
    --add-file=cmd/internal/server/alerts.yaml HEAD "${shipped[@]}"
  written+=("$archive")
  if [ "$os" = linux ]; then
    manuals "$stage/man" "A workflow engine for public administration" motcua
    git archive --prefix=doc/ HEAD "${shipped[@]}" | tar -x --no-same-permissions -C "$stage" # gives the files the commit's time, which nfpm preserves
    deb=motcua_${version#v}_$arch.deb
    VERSION=$version ARCH=$arch STAGE=$stage "$work/nfpm" package --config "$here/nfpm.yaml" --target "$out/$deb" >/dev/null
    image "$arch" "$out/$name.oci.tar"
    written+=("$deb" "$name.oci.tar")
  fi
done
cd "$out"
sha256sum "${written[@]}" | tee SHA256SUMS
