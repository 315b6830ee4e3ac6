# shellcheck shell=bash
# Sourced by bin/package: builds a copy of the sources, so that nothing old is packed and the checkout stays as it is.
# shellcheck disable=SC2154  # the caller's top, work and output

# quietly WHAT COMMAND...: shows its output only if it fails.
quietly() {
  say "$1"
  "${@:2}" >"$work/step.log" 2>&1 || { tail -n 30 "$work/step.log" >&2; die "$1 failed"; }
}

deliver() {
  cp "$1" "$output"
  echo "$output/${1##*/}"
}

# Gives all files the same time and modes, whoever made them and when.
normalize() {
  chmod -R u=rwX,go=rX,a-s "$1"
  find "$1" -exec touch --no-dereference --date="@$SOURCE_DATE_EPOCH" {} +
}

# Sets version, sources and staged, and fixes all of the environment that would show in the result.
copy_sources() {
  version=$("$top/bin/lib/version")
  sources=$work/sources staged=$work/baton-$version
  SOURCE_DATE_EPOCH=$("$top/bin/lib/version" --time)
  export SOURCE_DATE_EPOCH TZ=UTC LC_ALL=C.UTF-8
  unset BATON_CONF BATON_HOME BATON_JAVA_OPTS SLURM_CONF
  umask 022
  mkdir "$sources"
  # A file that git ignores is not part of the commit that the version names.
  (cd "$top" && if [ -e .git ] && git rev-parse HEAD >/dev/null 2>&1; then
    git ls-files -z --cached --others --exclude-standard
  else
    find . \( -name target -o -name .git \) -prune -o ! -type d -print0
  fi) | tar -C "$top" --null --files-from=- --ignore-failed-read -c | tar -C "$sources" --no-same-owner -x
  normalize "$sources"
}

# maven VERSION ARGUMENT...: Error Prone and the tests change no byte, and are bin/test's job.
maven() {
  (cd "$sources" && mvn -B -ntp -P fast -Dmaven.test.skip "-Drevision=$1" "${@:2}")
}

# Makes $staged: the program as it is installed.
stage() {
  [ ! -e "$staged" ] || return 0
  quietly "compiling Baton $version" maven "$version" -P package -pl dist -am clean package
  mkdir "$staged"
  (cd "$sources" && cp -r LICENSE NOTICE CHANGELOG.md dist/{THIRD-PARTY,licenses,monitoring,templates} dist/src/main/{bin,classes.list} \
    dist/target/baton/lib "$staged")
  write_sbom <"$sources/dist/target/bom.json" >"$staged/sbom.cdx.json"
  "$staged/bin/baton" generate-completion | sed 1d >"$staged/completion"
  quietly "writing the manual" write_manual
  normalize "$staged"
}

# Maven describes libraries as they are published. One that is shipped changed must not have the original's checksums.
# JLine's POM names its licence vaguely, and the text has three clauses.
write_sbom() {
  jq --arg shipped "$(sha256sum "$staged"/lib/*.jar)" '.components[] |= (
    if any(.hashes[]?; .alg == "SHA-256" and (.content | inside($shipped))) then .
    else del(.hashes) | .pedigree = {notes: "Repacked for Baton: see THIRD-PARTY."} end |
    if .group == "org.jline" then .licenses = [{license: {id: "BSD-3-Clause"}}] else . end)'
}

# picocli writes the pages as AsciiDoc from what --help says.
write_manual() {
  java -cp "$staged/lib/*:$sources/dist/target/codegen/*" "$sources/bin/tools/ManPages.java" "$work/adoc" &&
    asciidoctor -b manpage -D "$staged/man" "$work"/adoc/*.adoc
}
