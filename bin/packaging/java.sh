# shellcheck shell=bash
# Sourced by bin/package: baton-java, a Java runtime as a Debian package, for distributions without Java 25.
# shellcheck disable=SC2154  # the caller's and build.sh's

# jdk_property NAME: of the JDK that builds.
jdk_property() { java -XshowSettings:properties -version 2>&1 | sed -n "s/^ *$1 = //p"; }

# What the runtime's own programs are linked to. A JDK of a newer distribution needs a newer C library.
runtime_depends() {
  local runtime=$1
  mkdir -p "$work/shlibs/debian"
  : >"$work/shlibs/debian/control"
  env -C "$work/shlibs" dpkg-shlibdeps -O --warnings=0 --ignore-missing-info -l"$runtime/lib" -l"$runtime/lib/server" \
    "$runtime"/bin/* "$runtime"/lib/*.so "$runtime"/lib/server/*.so 2>"$work/step.log" | sed -n 's/^shlibs:Depends=//p' | grep . ||
    { tail "$work/step.log" >&2; die "the libraries that the runtime needs are not known"; }
}

build_java() {
  local tree=$work/java parts=$sources/dist/java runtime number architecture depends
  [ -z "${java_deb:-}" ] || return 0
  runtime=$tree/usr/lib/jvm/baton-java
  # Baton's version is part of it, since Baton chooses the modules.
  number=$(jdk_property java.version | tr - '~')-$version
  architecture=$(dpkg --print-architecture)
  java_deb=$work/baton-java_${number}_$architecture.deb
  mkdir -p "${runtime%/*}" "$tree/var/lib/baton-java"
  quietly "linking a Java runtime" "$parts/make-runtime" "$runtime"
  # The JDK's own store would bring the certificates of the building host to every other.
  ln -sf /var/lib/baton-java/cacerts "$runtime/lib/security/cacerts"
  install -D "$parts/update-certificates" "$tree/etc/ca-certificates/update.d/baton-java"
  install -D -m 644 -t "$tree/usr/share/doc/baton-java" "$parts/copyright"
  cp -r "$parts/DEBIAN" "$tree"
  depends=$(runtime_depends "$runtime")
  cat >"$tree/DEBIAN/control" <<CONTROL
Package: baton-java
Version: $number
Architecture: $architecture
$(grep '^Maintainer: ' "$sources/dist/debian/control")
Installed-Size: $(du -sk --apparent-size "$tree" | cut -f1)
Depends: $depends, ca-certificates, p11-kit
Section: java
Priority: optional
Description: Java runtime for Baton, where the distribution has none that is new enough
 The modules that Baton uses, from the JDK $(jdk_property java.runtime.version) of $(jdk_property java.vendor).
 It does not change the host's java command. Build it again for each
 security update of Java.
CONTROL
  normalize "$tree"
  quietly "packing ${java_deb##*/}" dpkg-deb --root-owner-group -Zgzip --build "$tree" "$java_deb"
}

make_java() {
  build_java
  deliver "$java_deb"
}
