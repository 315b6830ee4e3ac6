# shellcheck shell=bash
# Sourced by bin/package: a Maven repository with the client library, in the form that Maven Central takes.
# shellcheck disable=SC2154  # the caller's and build.sh's

make_maven() {
  local repository=$work/maven release group
  release=$("$top/bin/lib/version" --maven)
  group=$(pom_property "$sources" publish.groupId)
  quietly "compiling baton-client $release" maven "$release" -P publish -pl protocol/client -am clean package
  add_artifact protocol/codec baton-protocol
  add_artifact protocol/client baton-client
  normalize "$repository"
  mkdir -p "$output/maven"
  cp -r "$repository/." "$output/maven"
  echo "$output/maven"
  if [ -z "$key" ] || [[ $release = *-SNAPSHOT ]]; then return; fi
  jar --create --no-manifest --file "$work/baton-client-$release-bundle.zip" -C "$repository" .
  deliver "$work/baton-client-$release-bundle.zip"
  [[ $group = *.* && $(pom_property "$sources" publish.url) != *.invalid/* ]] ||
    say "Maven Central will refuse this bundle until pom.xml has a real publish.groupId and publish.url"
}

# add_artifact MODULE NAME: Maven warns of a groupId that is a property, so the POMs get theirs here (ADR 0081).
add_artifact() {
  local built=$sources/$1/target base=$repository/${group//.//}/$2/$release/$2-$release file element
  mkdir -p "${base%/*}"
  sed "s|<groupId>baton</groupId>|<groupId>$group</groupId>|" "$built/.flattened-pom.xml" >"$base.pom"
  for element in name description url license developer scm; do
    grep -q "<${element}[ >]" "$base.pom" || die "the POM of $2 lacks <$element>, which Maven Central requires"
  done
  cp "$built/$2-$release"{,-sources,-javadoc}.jar "${base%/*}"
  for file in "$base"{.pom,.jar,-sources.jar,-javadoc.jar}; do
    md5sum <"$file" | cut -d ' ' -f 1 >"$file.md5"
    sha1sum <"$file" | cut -d ' ' -f 1 >"$file.sha1"
    if [ -n "$key" ]; then
      gpg --batch --local-user "$key" --armor --detach-sign "$file"
      quietly "checking the signature of ${file##*/}" gpg --verify "$file.asc" "$file"
    fi
  done
}
