# shellcheck shell=bash
# Sourced by bin/package: the Debian package, and an apt repository for it.
# shellcheck disable=SC2154  # the caller's and build.sh's

build_deb() {
  local tree=$work/deb/baton
  deb=$work/deb/baton_${version}_all.deb
  [ ! -e "$deb" ] || return 0
  stage
  mkdir -p "$tree"
  cp -a "$staged/." "$sources/dist/"{debian,baton.yaml} "$tree"
  cat >"$tree/debian/changelog" <<CHANGELOG
baton ($version) unstable; urgency=medium

  * /usr/share/doc/baton/CHANGELOG.md.gz lists the changes.

 -- $(sed -n 's/^Maintainer: //p' "$tree/debian/control")  $(date -R -d "@$SOURCE_DATE_EPOCH")
CHANGELOG
  # Nothing here is compiled, so a host needs no build-essential.
  quietly "packing ${deb##*/}" env -C "$tree" dpkg-buildpackage -b -us -uc --ignore-builtin-builddeps
}

make_deb() {
  build_deb
  deliver "$deb"
}

# A flat repository: `deb URL ./`. Earlier packages stay in it, for a rollback.
make_apt() {
  local repository=$output/apt
  build_deb
  mkdir -p "$repository"
  cp "$deb" "$repository"
  if [[ " ${what[*]} " = *' java '* ]]; then
    build_java
    cp "$java_deb" "$repository"
  fi
  (
    cd "$repository" || exit 1
    rm -f Release InRelease
    apt-ftparchive packages . >Packages
    gzip -9nkf Packages
    apt-ftparchive -o APT::FTPArchive::Release::Origin=Baton -o APT::FTPArchive::Release::Label=Baton release . >"$work/Release"
    mv "$work/Release" Release
    if [ -n "$key" ]; then
      gpg --batch --local-user "$key" --clearsign --output InRelease Release
      gpg --armor --export "$key" >baton.asc
    fi
  )
  echo "$repository"
}
