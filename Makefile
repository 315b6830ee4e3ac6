# Shortcuts for common commands. Run a command with --help to see its options.
.PHONY: help demo test image usb test-vm vm-status vm-stop
help:      ; @sed -n 's/^\([a-z-]*: *\); \([bp]\)/make \1\2/p' Makefile
demo:      ; bin/demo
test:      ; bin/test
image:     ; packer/build
usb:       ; packer/build iso
test-vm:   ; packer/cluster start
vm-status: ; packer/cluster status
vm-stop:   ; packer/cluster stop
