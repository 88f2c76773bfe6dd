#!/usr/bin/env bash
# Fails if CHANGELOG.md omits an incompatible API change since the previous release. The check covers only the packages
# that will be stable in version 1.
set -euo pipefail

previous=0.13.0 commit=513aea3914fb9bfac2503db5b8ca3ac8b8d53fbd

here=$(cd "$(dirname "$0")" && pwd)
cd "$here/../../.."
if [ "$(git rev-parse --is-shallow-repository)" = true ] && ! git cat-file -e "$commit" 2>/dev/null; then
  echo "the API is not compared with $previous, which this shallow clone lacks; run git fetch --unshallow" >&2
  exit 0
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
go -C "$here" build -trimpath -o "$work/" golang.org/x/exp/cmd/apidiff
git archive --prefix=previous/ "$commit" | tar -x -C "$work"

# Collect the names that the changelog puts in backquotes, above the section of the previous release.
named=$(sed "/^## $previous /,\$d" CHANGELOG.md | awk -F '`' '{ for (i = 2; i < NF; i += 2) print $i }')

status=0
for package in engine engine/view engine/errs; do
  (cd "$work/previous" && "$work/apidiff" -w "$work/api" "./$package")
  "$work/apidiff" -incompatible "$work/api" "./$package" >"$work/breaks"

  # apidiff prints lines such as "- Case.Due: removed", and repeats the line for each type that embeds Case.
  # The changelog therefore needs to mention only the last part of the name, Due.
  while read -r _ change; do
    name=${change%%[:,]*}
    if ! grep -qwF -- "${name##*.}" <<<"$named"; then
      echo "CHANGELOG.md does not name this break of $package since $previous: $change" >&2
      status=1
    fi
  done <"$work/breaks"
done
exit "$status"
