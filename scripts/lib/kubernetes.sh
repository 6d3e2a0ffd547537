# shellcheck shell=bash
# Sourced by scripts/test and scripts/kubernetes-test: puts Helm and the programs of a Kubernetes cluster on the PATH.

. "${BASH_SOURCE[0]%/*}/conda.sh"

# Later kubelets do not start with cgroup v1.
readonly KUBERNETES_PACKAGES=(kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 coredns)
readonly KUBERNETES_DEBIAN_PACKAGES=(containerd runc containernetworking-plugins etcd-server nftables iproute2 busybox-static haproxy)

ensure_helm() {
  local directory
  hash helm 2>/dev/null && return 0
  if directory=$(conda_environment helm kubernetes-helm=4); then
    PATH=$PATH:$directory/bin
  else
    skip_without "helm" "the tests of the chart"
  fi
}

# Also exports the directory of Debian's files as RINGMQ_DEBIAN. They are only unpacked, because installing them would start services.
ensure_kubernetes() {
  local directory
  ensure_helm
  hash helm
  directory=$(conda_environment kubernetes "${KUBERNETES_PACKAGES[@]}")
  export RINGMQ_DEBIAN=${directory%/*}/kubernetes-debian-$(cksum <<<"${KUBERNETES_DEBIAN_PACKAGES[*]}" | cut -d ' ' -f 1)
  [ -f "$RINGMQ_DEBIAN/complete" ] || unpack_kubernetes_packages "$RINGMQ_DEBIAN"
  PATH=$directory/bin:$RINGMQ_DEBIAN/usr/bin:$RINGMQ_DEBIAN/usr/sbin:$PATH:/usr/sbin:$RINGMQ_DEBIAN/bin
  LD_LIBRARY_PATH=$(find "$RINGMQ_DEBIAN" -name 'lib*.so*' -printf '%h\n' | sort -u | paste -sd :)
  export LD_LIBRARY_PATH
}

unpack_kubernetes_packages() {
  local libraries package
  echo "fetching ${KUBERNETES_DEBIAN_PACKAGES[*]}" >&2
  timeout 120 apt-get update -qq || true
  libraries=$(apt-get install --simulate --no-install-recommends "${KUBERNETES_DEBIAN_PACKAGES[@]}" | awk '$1 == "Inst" && $2 ~ /^lib/ { print $2 }')
  rm -rf "$1"
  mkdir -p "$1"
  # shellcheck disable=SC2086 # words
  (cd "$1" && timeout 600 apt-get download -qq -o APT::Sandbox::User=root "${KUBERNETES_DEBIAN_PACKAGES[@]}" $libraries)
  for package in "$1"/*.deb; do
    dpkg-deb -x "$package" "$1"
    rm "$package"
  done
  touch "$1/complete"
}
