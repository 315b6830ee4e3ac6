# shellcheck shell=bash
# Sourced by packer/build: the steps from packages to an image. They use its options, work (a directory to fill) and image.
# shellcheck disable=SC2154

# logged WHAT COMMAND...: its output goes to the log, whose end is shown if it fails.
logged() { "${@:2}" >>"$image.log" 2>&1 || { tail "$image.log" >&2; die "$1 failed (log: $image.log)"; }; }

archive() {
  [ -n "$(debian_mirror)" ] || apt-get -q update >&2
  debian_mirror | grep . || die "apt knows no Debian archive"
}

# find_packer: sets packer to the one on PATH, or else to that of Debian 12. Later releases have none, so it is unpacked into the cache.
find_packer() {
  local unpacked=$BATON_CACHE/packer mirror
  export CHECKPOINT_DISABLE=1
  if packer=$(command -v packer); then
    # From 1.10 on, Packer comes without plugins.
    dpkg --compare-versions "$("$packer" --version | grep -oEm 1 '[0-9]+[.][0-9]+')" lt 1.10 ||
      [[ $("$packer" plugins installed) == *packer-plugin-qemu* ]] ||
      die "$packer has no plugin for QEMU. Run: packer plugins install github.com/hashicorp/qemu"
    return
  fi
  packer=$unpacked/usr/bin/packer
  [ ! -x "$packer" ] || return 0
  say "Packer, from Debian 12"
  mirror=$(archive)
  apt_settings >"$work/apt.conf"
  logged "fetching Packer" mmdebstrap --variant=extract --include=packer --aptopt="$work/apt.conf" bookworm "$work/unpacked" "$mirror"
  install -D "$work/unpacked/usr/bin/packer" "$packer.part"
  mv "$packer.part" "$packer"
  rm -rf "$work/unpacked"
}

# emulate_arm64: lets this host run the scripts of arm64 packages.
emulate_arm64() {
  "$top/bin/lib/packages" arm64
  arch-test arm64 >/dev/null || { update-binfmts --import qemu-aarch64; update-binfmts --enable qemu-aarch64; } || true
  arch-test arm64 >/dev/null || die "this kernel cannot run arm64 programs: it needs binfmt_misc"
}

# gather_java: Debian 12 has no Java 25, so it gets the baton-java in --debs, or else one from this host's JDK.
gather_java() {
  local deb libc advice='Use --distribution debian-13, or put a baton-java that fits into --debs (docs/admin/images.md).'
  if [ "$distribution" != debian-12 ]; then
    cat "$here/packages/openjdk" >>"$work/machine/packages"
    return
  fi
  cat "$here/packages/baton-java" >>"$work/machine/packages"
  if ! deb=$(compgen -G "$work/machine/debs/baton-java_*_$architecture.deb"); then
    [ "$architecture" = "$(dpkg --print-architecture)" ] || die -2 "Debian 12 has no Java 25, and this host's JDK is not for $architecture. $advice"
    deb=$("$top/bin/package" --output "$work/machine/debs" java)
  fi
  libc=$(dpkg-deb -f "$deb" Depends | sed -n 's/.*libc6 (>= \([^)]*\)).*/\1/p')
  dpkg --compare-versions "$libc" le 2.36 || die -2 "this baton-java needs libc6 $libc, and Debian 12 has 2.36. $advice"
}

# gather_parts: what `provision` wants beside itself, in $work/machine.
gather_parts() {
  local list
  mkdir -p "$work/machine/debs" "$work/machine/files/usr/local/bin"
  cp -r "$here/machine/." "$work/machine"
  [ -z "$debs" ] || cp "$debs"/*.deb "$work/machine/debs"
  gather_java
  "$top/bin/package" --output "$work/machine/debs" deb >/dev/null
  # A distribution's own image has its kernel and boot loader.
  for list in ${suite:+"$architecture"} ${firmware//,/ }; do cat "$here/packages/$list"; done >>"$work/machine/packages"
  tr , '\n' <<<"$more" | sed '/^$/d' >>"$work/machine/packages"
  [ -z "$k3s" ] || install "$k3s" "$work/machine/files/usr/local/bin/k3s-$("$k3s" --version | sed -n 's/^k3s version \([^ ]*\).*/\1/p')"
}

# wanted_packages: for apt, with commas between them.
wanted_packages() {
  if [ -n "$versions" ]; then
    # Baton and the site's own packages come from elsewhere.
    tr -d '\r' <"$versions" | sed '/^baton\(-java\)\?\t/d; s/\t/=/' | paste -sd,
  else
    sed '/^#/d' "$work/machine/packages" | paste -sd,
  fi
}

archive_components() {
  if [[ $(wanted_packages) =~ firmware-|-microcode ]]; then echo main non-free-firmware; else echo main; fi
}

# make_system: the whole system in $work/system. All packages at once, natively: the same in the machine takes ten times as long.
make_system() {
  local mirror components
  mirror=$(archive)
  components=$(archive_components)
  apt_settings >"$work/apt.conf"
  # The initial file system takes most of a minute, and each of some packages would make it anew.
  INITRD=No mmdebstrap --verbose --variant=minbase --architectures="$architecture" --components="$components" \
    --include="$(wanted_packages)" --aptopt="$work/apt.conf" --dpkgopt=force-unsafe-io \
    --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
    "$suite" "$work/system" "$mirror" >"$image.log" 2>&1 || { tail "$image.log" >&2; die "the system could not be made (log: $image.log)"; }
  echo machine >"$work/system/etc/hostname"
  printf '127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n' >"$work/system/etc/hosts"
  cp -r "$work/machine" "$work/system/machine"
  inside /machine/provision
  inside update-initramfs -c -k all
  inside /machine/seal
  rm -rf "$work/system/machine" "$work/system"/etc/apt/apt.conf.d/99mmdebstrap
  # What apt uses here is this machine's business.
  echo "deb http://deb.debian.org/debian $suite $components" >"$work/system/etc/apt/sources.list"
  [ "$suite" = sid ] || echo "deb http://deb.debian.org/debian-security $suite-security $components" >>"$work/system/etc/apt/sources.list"
  chroot "$work/system" dpkg-query -W >"$image.packages"
}

# inside COMMAND...: in the system, with processes, a network and mounts that go when the command does.
inside() {
  logged "$1" unshare --mount --propagation private --net --uts --pid --fork --kill-child sh -ec 'root=$1; shift; mount -t proc proc "$root/proc"; mount -t devtmpfs dev "$root/dev"; chroot "$root" "$@"' \
    sh "$work/system" "$@"
}

# make_disk: a disk of that system in $work/disk, without a loop device: only a boot loader is missing.
make_disk() {
  local id start size
  id=$(cat /proc/sys/kernel/random/uuid)
  echo "UUID=$id / ext4 errors=remount-ro 0 1" >"$work/system/etc/fstab"
  truncate -s "$disk_size" "$work/disk"
  sfdisk -q "$work/disk" <"$here/machine/files/usr/local/share/machine/partitions"
  read -r start size < <(sfdisk -J "$work/disk" | jq -r '.partitiontable.partitions[] | select(.node | endswith("disk1")) | "\(.start) \(.size)"')
  mke2fs -q -F -t ext4 -U "$id" -L machine -d "$work/system" -E "offset=$((start * 512))" "$work/disk" "$((size / 2))k"
  cp "$work"/system/boot/vmlinuz-* "$work/vmlinuz"
  cp "$work"/system/boot/initrd.img-* "$work/initrd.img"
  rm -rf "$work/system"
}

# start_once: Packer starts the disk, or the distribution's own image, and leaves it in $work/packer.
start_once() {
  local variables
  ssh-keygen -q -t ed25519 -N '' -C builder -f "$work/key"
  mkdir "$work/seed"
  mv "$work/machine" "$work/seed"
  echo 'instance-id: builder' >"$work/seed/meta-data"
  . "$here/lib/seed.sh"
  seed_user_data builder "$work/key.pub" >"$work/seed/user-data"
  xorriso -as mkisofs -quiet -V cidata -J -R -o "$work/seed.iso" "$work/seed" 2>>"$image.log"
  if [ -n "$suite" ]; then
    variables=(-var distribution="$distribution" -var base="$work/disk" -var base_checksum="sha256:$(sha256sum "$work/disk" | cut -d' ' -f1)" -var kernel="$work/vmlinuz")
  else
    variables=(-var-file="$here/$distribution.pkrvars.hcl")
  fi
  PACKER_CACHE_DIR=$output/cache "$packer" build -color=false -force "${variables[@]}" -var seed="$work/seed.iso" -var ssh_key="$work/key" \
    -var disk_size="$disk_size" -var output="$work/packer" -var architecture="$architecture" -var accelerator="$(accelerator "$architecture")" "$here/machine.pkr.hcl" >>"$image.log" 2>&1 ||
    { tail -n 20 "$image.log" >&2; cat "$work/packer.console" >>"$image.log"; die "the machine did not come out as it should (log: $image.log)"; }
  mv "$work/packer.packages" "$image.packages"
}
