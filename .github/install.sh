#!/bin/sh
# Installs nines: the latest release, or the one in $VERSION, into $BIN (~/.local/bin if that is not set).
# A major version, such as v1, means the release that the tag of that name points to.
# $NINES_RELEASES says where releases are. Where there are none, it builds the checkout that this file is in, with Go.
set -eu
bin=${BIN:-$HOME/.local/bin}
releases=${NINES_RELEASES:-$(sed 's,$,/releases,' "$(dirname "$0")/address")} # a release has the address itself here
if [ -z "$releases" ]; then
	mkdir -p "$bin"
	bin=$(cd "$bin" && pwd)
	cd "$(dirname "$0")/.."
	# The checkout may be a submodule of a repository whose go.work does not list it.
	GOWORK=off CGO_ENABLED=0 go build -trimpath -buildvcs=false -ldflags='-s -w' -o "$bin/" ./cmd/nines
	exit
fi
system=$(uname -s | tr '[:upper:]' '[:lower:]')
case $(uname -m) in
x86_64 | amd64) machine=amd64 ;;
aarch64 | arm64) machine=arm64 ;;
*)
	echo "there is no release for $(uname -m); with Go: go install ./cmd/nines in a checkout" >&2
	exit 1
	;;
esac
case $system in
linux | darwin) archive=nines_${system}_$machine.tar.gz program=nines ;;
mingw* | msys* | cygwin*) archive=nines_windows_$machine.zip program=nines.exe ;;
*)
	echo "there is no release for $system" >&2
	exit 1
	;;
esac
if printf '%s\n' "${VERSION:-}" | grep -qx 'v[0-9][0-9]*'; then
	major=$VERSION
	# An annotated tag is listed twice. The line that ends in ^{} has its commit.
	VERSION=$(git ls-remote --tags "${releases%/releases}" | awk -v major="$major" '
		{ sub("^refs/tags/", "", $2); sub("\\^[{][}]$", "", $2); commit[$2] = $1 }
		END { for (tag in commit) if (tag ~ "^" major "[.][0-9]+[.][0-9]+$" && major in commit && commit[tag] == commit[major]) print tag }
	' | sort | tail -1)
	[ -n "$VERSION" ] || {
		echo "cannot find the release that $major points to in ${releases%/releases}; set the version in full, as in $major.0.0" >&2
		exit 1
	}
fi
from=$releases/latest/download
[ -z "${VERSION:-}" ] || from=$releases/download/$VERSION
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for file in "$archive" checksums.txt; do
	curl -fsSL --retry 3 -o "$work/$file" "$from/$file" || {
		echo "cannot get $from/$file" >&2
		exit 1
	}
done
cd "$work"
grep " $archive\$" checksums.txt >checksum
if command -v sha256sum >/dev/null; then sha256sum -c checksum >/dev/null; else shasum -a 256 -c checksum >/dev/null; fi || {
	echo "$archive is not what was released" >&2
	exit 1
}
case $archive in
*.zip) unzip -q "$archive" "$program" ;;
*) tar -xzf "$archive" "$program" ;;
esac
mkdir -p "$bin"
install -m 755 "$program" "$bin/$program"
"$bin/$program" version | head -1
case ":$PATH:" in
*":$bin:"*) ;;
*) echo "add $bin to your PATH" ;;
esac
