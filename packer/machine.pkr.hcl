# A machine for a Slurm cluster, made from a disk that boots (a distribution's cloud image), or from one that packer/build filled and
# that has no boot loader yet. `packer/build` brings everything that is asked for here; a site that has KVM can call Packer itself.

variable "distribution" {
  type        = string
  description = "What the image is called after."
}

variable "base" {
  type        = string
  description = "Path or URL of the disk to begin with."
}

variable "base_checksum" {
  type    = string
  default = "none"
}

variable "seed" {
  type        = string
  description = "Path of an ISO image that lets the builder in by cloud-init, and has the directory machine with `provision`."
}

variable "ssh_key" {
  type        = string
  description = "Path of the private key that belongs to the seed."
}

variable "kernel" {
  type        = string
  default     = ""
  description = "Path of a kernel, for a base without boot loader. Its initial file system is beside it, as initrd.img."
}

variable "disk_size" {
  type    = string
  default = "8G"
}

variable "output" {
  type    = string
  default = "target/packer"
}

variable "accelerator" {
  type        = string
  default     = "kvm"
  description = "Or tcg, where there is no KVM: about ten times slower."
}

variable "architecture" {
  type        = string
  default     = "amd64"
  description = "Or arm64, which needs `kernel`."
}

locals {
  arm = var.architecture == "arm64"
  # Packer must say all of a kernel's options, or none.
  direct = [
    ["-kernel", var.kernel],
    ["-initrd", "${dirname(var.kernel)}/initrd.img"],
    ["-append", "root=LABEL=machine rw console=${var.architecture == "arm64" ? "ttyAMA0" : "ttyS0"} quiet mitigations=off random.trust_cpu=on"],
  ]
}

source "qemu" "machine" {
  iso_url              = var.base
  iso_checksum         = var.base_checksum
  disk_image           = true
  disk_size            = var.disk_size
  disk_interface       = "virtio"
  disk_discard         = "unmap"
  disk_detect_zeroes   = "unmap"
  format               = "qcow2"
  vm_name              = "${var.distribution}.qcow2"
  output_directory     = var.output
  accelerator          = var.accelerator
  qemu_binary          = local.arm ? "qemu-system-aarch64" : "qemu-system-x86_64"
  machine_type         = local.arm ? "virt" : "q35"
  cpus                 = 2
  memory               = 2048
  net_device           = "virtio-net"
  headless             = true
  boot_wait            = "-1s"
  communicator         = "ssh"
  ssh_username         = "root"
  ssh_private_key_file = var.ssh_key
  ssh_timeout          = "20m"
  # A machine without KVM may need a minute for its first answer.
  ssh_handshake_attempts = 200
  shutdown_command       = "systemctl poweroff"
  shutdown_timeout       = "10m"
  qemuargs = concat(var.kernel == "" ? [] : local.direct, [
    ["-cdrom", var.seed],
    ["-cpu", local.arm ? "cortex-a72" : "max"],
    # Replaces Packer's boot order, which ARM machines refuse.
    ["-boot", "strict=off"],
    ["-device", "virtio-rng-pci"],
    ["-serial", "file:${var.output}.console"],
  ])
}

build {
  sources = ["source.qemu.machine"]

  provisioner "shell" {
    inline = [
      "set -eu",
      "mount -o ro /dev/disk/by-label/cidata /mnt",
      "/mnt/machine/provision",
      # A distribution's own image has a boot loader. On ARM the seed is a disk too, and may come first.
      var.kernel == "" ? "true" : "machine-boot-loader /dev/$(lsblk -no PKNAME $(findmnt -no SOURCE /))",
      # QEMU's DHCP names this server; the build host's must not be left in its place.
      "resolvectl dns | grep -qF 10.0.2.3 && [ -L /etc/resolv.conf ] || { echo 'the machine ignores the name server of DHCP' >&2; exit 1; }",
      "dpkg-query -W >/var/tmp/packages",
    ]
  }

  provisioner "file" {
    direction   = "download"
    source      = "/var/tmp/packages"
    destination = "${var.output}.packages"
  }

  provisioner "shell" {
    inline = ["rm /var/tmp/packages", "/mnt/machine/seal", "umount /mnt"]
  }
}
