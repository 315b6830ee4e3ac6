# shellcheck shell=bash
# Sourced by packer/build: the files that a finished system or disk is delivered as. They use its options, work and image.
# shellcheck disable=SC2154

# convert_disk FORMAT
convert_disk() {
  local disk=$work/packer/$distribution.qcow2
  case $1 in
    qcow2) qemu-img convert -c -O qcow2 "$disk" "$image.qcow2" ;;
    raw) qemu-img convert -O raw "$disk" "$image.raw" ;;
    vmdk) qemu-img convert -O vmdk -o subformat=streamOptimized "$disk" "$image.vmdk" ;;
    # Azure refuses a size that was rounded to a disk geometry.
    vhd) qemu-img convert -O vpc -o subformat=fixed,force_size "$disk" "$image.vhd" ;;
    raw.zst)
      qemu-img convert -O raw "$disk" "$work/disk.raw"
      zstd -q -f -T0 --rm "$work/disk.raw" -o "$image.raw.zst"
      ;;
    # Google Cloud requires this name and this kind of archive.
    tar.gz)
      qemu-img convert -O raw "$disk" "$work/disk.raw"
      tar --format=oldgnu --sparse --remove-files -czf "$image.tar.gz" -C "$work" disk.raw
      ;;
  esac
}

# make_installer: the kernel, initial file system and system that both installers start, in $work/medium.
make_installer() {
  mkdir -p "$work/medium/live" "$work/medium/boot"
  logged mksquashfs mksquashfs "$work/system" "$work/medium/live/filesystem.squashfs" -comp zstd -Xcompression-level 9 -no-xattrs -quiet -no-progress
  cp "$work"/system/boot/vmlinuz-* "$work/medium/boot/vmlinuz"
  cp "$work"/system/boot/initrd.img-* "$work/medium/boot/initrd.img"
}

# installer_menu [KERNEL-OPTIONS]
installer_menu() {
  echo "set options=\"${1:-}\""
  cat "$here/installer.grub"
}

# signed_loaders GRUB DIRECTORY: Debian's shim, which Secure Boot trusts, and the GRUB that it loads: gcd for media, grubnet for networks.
signed_loaders() {
  mkdir -p "$2"
  cp "$work/system/usr/lib/shim/shim$efi.efi.signed" "$2/boot$efi.efi"
  cp "$work"/system/usr/lib/grub/*-efi-signed/"$1$efi.efi.signed" "$2/grub$efi.efi"
}

# make_iso: boots as a disk and as a CD.
make_iso() {
  local medium=$work/medium uefi=(-V MACHINE --efi-boot efi.img -efi-boot-part --efi-boot-image)
  mkdir -p "$medium/boot/grub" "$medium/.disk"
  installer_menu >"$medium/boot/grub/grub.cfg"
  # The signed GRUB finds its medium by this file.
  echo "Baton installer, $distribution" >"$medium/.disk/info"
  signed_loaders gcd "$medium/EFI/boot"
  mformat -C -T 16384 -i "$medium/efi.img" ::
  mcopy -s -i "$medium/efi.img" "$medium/EFI" ::
  if [ "$architecture" = amd64 ]; then
    logged grub-mkrescue grub-mkrescue -d /usr/lib/grub/i386-pc -o "$image.iso" "$medium" "${uefi[@]}"
  else
    logged xorriso xorriso -as mkisofs -r -o "$image.iso" "$medium" "${uefi[@]}"
  fi
}

make_netboot() {
  local root=$image.netboot
  rm -rf "$root"
  cp -r "$work/medium" "$root"
  signed_loaders grubnet "$root"
  [ "$architecture" != amd64 ] || logged grub-mknetdir grub-mknetdir -d /usr/lib/grub/i386-pc --net-directory "$root" --subdir grub
  mkdir -p "$root/grub"
  # shellcheck disable=SC2016  # GRUB's variables
  installer_menu 'BOOTIF=01-$net_default_mac fetch=http://$net_default_server:8069/live/filesystem.squashfs' >"$root/grub/grub.cfg"
  cp "$here/dnsmasq.conf" "$root"
  chmod -R a+rX "$root"
}
