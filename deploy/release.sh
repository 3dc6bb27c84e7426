#!/usr/bin/env bash
# Builds and publishes a release. The workflow .github/workflows/release.yml runs these commands for a version tag.
#   deploy/release.sh build TAG [MAVEN_OPTION...]   builds and tests all files, and puts them into deploy/target/release
#   deploy/release.sh image TAG amd64|arm64         builds, tests and saves the image, on a machine of that type
#   deploy/release.sh publish TAG                   pushes the two saved images, and creates the GitHub release
# TAG is v followed by the version in pom.xml. The image is named IMAGE_REGISTRY/GITHUB_REPOSITORY, after these two
# environment variables. build needs helm, promtool, and what deploy/debian/test/check.sh needs. image needs docker,
# and the jars of build. publish needs gh, GITHUB_ACTOR, GH_TOKEN, and a docker with buildx.
# You can repeat it after a failure, but it never changes a published release.
set -euo pipefail
case "${1:-}" in -h | --help) exec sed -n '2,/^set /s/^# //p' "$0" ;; esac
cd "$(dirname "${BASH_SOURCE[0]}")/.."
files=deploy/target/release

fail() {
  echo "release.sh: $*" >&2
  exit 1
}

require_tools() {
  local tool
  for tool in "$@"; do command -v "$tool" > /dev/null || fail "$tool is missing; see --help"; done
}

require_variables() {
  local name
  for name in "$@"; do [ -n "${!name:-}" ] || fail "the variable $name is not set; see CONTRIBUTING.md#release"; done
}

check_version() {
  local key
  [ "$tag" = "v$version" ] || fail "the tag is $tag, but pom.xml has version $version, which needs the tag v$version"
  [[ "$version" =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || fail "a release needs a version of three numbers, not $version"
  for key in version appVersion; do
    grep -qxF "$key: $version" deploy/kubernetes/Chart.yaml || fail "set $key to $version in deploy/kubernetes/Chart.yaml"
  done
  grep -E "^## $version( |\$)" CHANGELOG.md | grep -qv 'not released' \
    || fail "CHANGELOG.md needs a heading for $version that does not say 'not released'"
}

build() { # MAVEN_OPTION...
  require_tools mvn helm promtool lintian
  rm -rf deploy/target
  mvn -B verify -Pfull,packages "$@"
  deploy/debian/test/check.sh
  deploy/kubernetes/test/lint.sh
  mkdir "$files"
  cp "deploy/target/tenure-$version.tar.gz"{,.sha256} deploy/target/*.deb deploy/target/sdk/io/tenure/*/*/*.jar "$files"
  package_chart
  (cd "$files" && sha256sum -- * > ../SHA256SUMS && mv ../SHA256SUMS . && cat SHA256SUMS)
}

# The released chart uses the released image by default.
package_chart() {
  local chart=deploy/target/chart
  cp -R deploy/kubernetes "$chart"
  sed "s|^  repository: tenure\$|  repository: $image|" deploy/kubernetes/values.yaml > "$chart/values.yaml"
  helm package "$chart" --destination deploy/target
  mv "deploy/target/tenure-$version.tgz" "$files/tenure-chart-$version.tgz"
  helm template "$files/tenure-chart-$version.tgz" | grep -F "$image:$version" > /dev/null \
    || fail "the packaged chart does not use the image $image:$version"
}

test_image() ( # ARCHITECTURE
  container="$(docker run --detach --platform "linux/$1" --network none --memory 1g --env TENURE_STANDALONE=true "$image:$version-$1")"
  trap 'docker logs "$container"; docker rm --force --volumes "$container"' EXIT
  docker exec "$container" kv --cluster 127.0.0.1:7200 --timeout 5m set name Sam
)

build_image() { # ARCHITECTURE
  require_tools docker
  mkdir -p deploy/target
  rm -f "deploy/target/image-$1.tar"
  docker build --file deploy/docker/Dockerfile --build-arg JARS=existing --platform "linux/$1" --tag "$image:$version-$1" .
  test_image "$1"
  docker save --output "deploy/target/image-$1.tar" "$image:$version-$1"
}

# The release remains a draft until its files and its image are complete.
publish() {
  local is_draft architecture part parts=()
  require_tools docker gh
  require_variables GITHUB_ACTOR GH_TOKEN
  export GH_REPO="$GITHUB_REPOSITORY"
  [[ -f "$files/SHA256SUMS" && -f "$files/tenure-$version.tar.gz" ]] || fail "run deploy/release.sh build $tag first"
  (cd "$files" && sha256sum --quiet -c SHA256SUMS)
  is_draft="$(gh api --paginate "repos/$GH_REPO/releases" --jq ".[] | select(.tag_name == \"$tag\") | .draft")"
  [[ "$is_draft" != *false* ]] || fail "$tag is published already. Release a new version instead."

  for architecture in amd64 arm64; do
    [ -f "deploy/target/image-$architecture.tar" ] || fail "run deploy/release.sh image $tag $architecture first"
    docker load --input "deploy/target/image-$architecture.tar"
    parts+=("$image:$version-$architecture")
  done
  docker login "$IMAGE_REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
  [ -n "$is_draft" ] || gh release create "$tag" --draft --verify-tag --title "Tenure $version" \
    --notes "CHANGELOG.md lists the changes, and docs/deployment.md explains the installation. The image is $image:$version."
  gh release upload "$tag" --clobber "$files"/*
  for part in "${parts[@]}"; do docker push "$part"; done
  docker buildx imagetools create --tag "$image:$version" "${parts[@]}"
  gh release edit "$tag" --draft=false
}

case "${1:-}:${2:+tag}:${*:3}" in
  build:tag:* | image:tag:amd64 | image:tag:arm64 | publish:tag:) ;;
  *) fail "expected build TAG, image TAG amd64, image TAG arm64 or publish TAG; see --help" ;;
esac
tag="$2"
version="$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' pom.xml)"
check_version
require_variables IMAGE_REGISTRY GITHUB_REPOSITORY
[[ "$IMAGE_REGISTRY" =~ ^[A-Za-z0-9.-]+(:[0-9]+)?$ ]] || fail "IMAGE_REGISTRY must be a host name, not $IMAGE_REGISTRY"
# The name of a repository may have capital letters, but that of an image may not.
image="$(tr '[:upper:]' '[:lower:]' <<< "$IMAGE_REGISTRY/$GITHUB_REPOSITORY")"
case "$1" in
  build) build "${@:3}" ;;
  image) build_image "$3" ;;
  publish) publish ;;
esac
