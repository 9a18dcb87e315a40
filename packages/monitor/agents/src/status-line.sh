# Forwards the status line's input to the aepkit monitor, and runs the user's own line.
# `aep agents connect` and the collector, on startup, rewrite this file, and set aep_path above.
# Usage: sh status-line AGENT [OWN-COMMAND] < input

# The user's command needs an unchanged environment, so our variables are prefixed and not exported.
# Our programs come from aep_path, because the agent's PATH can lead into its project.
aep_input=$(PATH=$aep_path; cat)
# Version managers put slow wrappers on the path.
aep_perl=/usr/bin/perl
[ -x $aep_perl ] || aep_perl=perl

# The user's own line may not refresh for hours, so `dated` adds a timestamp to our note.
aep_note=$(PATH=$aep_path; unset LD_PRELOAD LD_AUDIT LD_LIBRARY_PATH PERL5OPT PERL_UNICODE PERLIO; printf %s "$aep_input" | LC_ALL=C $aep_perl -e '
  my ($path, $target) = @ARGV;
  alarm 1; # ends this process if the collector hangs
  local $/;
  my $input = <STDIN>;
  # As in launch.sh, no module has to load.
  socket my $socket, 1, 1, 0 or exit;
  connect $socket, $^O eq "linux" ? pack "S a108", 1, $path : pack "C2 a104", 106, 1, $path or exit;
  syswrite $socket, "POST /status-line/$target HTTP/1.0\r\nHost: localhost\r\nContent-Length: " . length($input) . "\r\n\r\n$input";
  print $1 if <$socket> =~ m{^HTTP/1.1 200 .*?\r\n\r\n(.*)}s;
' "${0%/*}/socket" "$1${2:+?dated}") 2>/dev/null

aep_line= aep_code=0
if [ -n "$2" ]; then
  aep_line=$(printf '%s\n' "$aep_input" | /bin/sh -c "$2")
  aep_code=$?
fi
[ -z "$aep_line" ] || printf '%s\n' "$aep_line"
[ -z "$aep_note" ] || printf '%s\n' "$aep_note"
exit $aep_code
