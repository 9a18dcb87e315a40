# Forwards a coding agent's hook call to the aepkit monitor.
# `aep agents connect` and the collector, on startup, rewrite this file, and set aep_path above.
# Usage: sh launch AGENT [--hold SECONDS [--hold-subagents SECONDS]] < call

# This runs outside the agent's sandbox, and the agent's variables can lead into its project.
PATH=$aep_path
unset NODE_OPTIONS NODE_PATH NODE_COMPILE_CACHE OPENSSL_CONF LD_PRELOAD LD_AUDIT LD_LIBRARY_PATH

folder=${0%/*}
node=$folder/node
[ -x "$node" ] || node=node
# Version managers put slow wrappers on the path.
perl=/usr/bin/perl
[ -x $perl ] || perl=$(command -v perl)
# The locale and the Perl settings of the user must not change how Perl reads and writes bytes.
export AEP_DATA="${folder%/hook}" LC_ALL=C
unset AEP_HOOK_KEY PERL5OPT PERL_UNICODE PERLIO

# Perl sends the usual call, since Node takes ten times as long to start. Only Node can use the port, wait for answers, and obey these settings or report an empty one.
settings=$AEP_URL${AEP_CAPTURE_CATEGORY+x}${AEP_REDACT_ENV+x}${AEP_REDACT_FILE+x}${AEP_REDACT_PREFIX+x}${AEP_REDACT_PATTERN+x}${AEP_REDACT_HOME+x}
case ${AEP_CAPTURE-full} in none | metadata | redacted | full) ;; *) settings=x ;; esac
case ${AEP_REDACT_PII-false} in false) ;; *) settings=x ;; esac
[ $# = 1 ] && [ -S "$folder/socket" ] && [ -n "$perl" ] && [ -z "$settings" ] || exec "$node" "$folder/aep.mjs" hook "$@"

exec "$perl" -e '
  my ($folder, $agent, $node) = @ARGV;
  my ($call, $key, $time) = ("", "", 1000 * time);
  $SIG{PIPE} = "IGNORE";
  $SIG{ALRM} = sub { die };

  # A call ends with the input. Some agents leave that open: then it ends with a whole object and a moment of silence, or after a silent second.
  eval {
    alarm 4;
    for (my $silent = 0; ++$silent <= 20;) {
      vec(my $ready = "", 0, 1) = 1;
      if (select $ready, undef, undef, .05) { sysread STDIN, $call, 65536, length $call or last; $silent = 0; next }
      # Count the braces outside of strings.
      (my $braces = $call) =~ s/\\.//gs;
      $braces =~ s/"[^"]*"?//g;
      last if $braces =~ tr/{// && $braces =~ tr/{// == $braces =~ tr/}//;
    }
    alarm 0; # here: outside of eval, the alarm would end this process
  };
  length $call or exit;

  # A ULID: the collector stores a call that arrives twice once.
  my @digits = (0 .. 9, grep !/[ILOU]/, "A" .. "Z");
  for (1 .. 10) { $key = $digits[$time % 32] . $key; $time = int $time / 32 }
  $key .= $digits[rand 32] for 1 .. 16;

  # The collector finds the process of the agent from our parent. Its id counts only in this boot and namespace.
  my $parent = getppid() . "@";
  if (open my $boot, "<", "/proc/sys/kernel/random/boot_id") { chomp($parent .= <$boot>); $parent .= "/" . readlink "/proc/self/ns/pid" }

  eval {
    alarm 1 + length($call) / 8e6; # the collector has to read a large call first
    # AF_UNIX and SOCK_STREAM are both 1. The address is a sockaddr_un of Linux, or of macOS and BSD. So no module has to load.
    socket my $socket, 1, 1, 0 or die;
    connect $socket, $^O eq "linux" ? pack "S a108", 1, "$folder/socket" : pack "C2 a104", 106, 1, "$folder/socket" or die;
    my $request = join "\r\n", "POST /hooks/$agent HTTP/1.1", "Host: localhost", "Connection: close", "Content-Type: application/json",
      "Content-Length: " . length $call, "Idempotency-Key: $key", "AEP-Parent: $parent", $ENV{AEP_CAPTURE} ? "AEP-Capture: $ENV{AEP_CAPTURE}" : (), "", $call;
    for (my $sent = 0; $sent < length $request;) { $sent += syswrite($socket, $request, 65536, $sent) || last }
    sysread $socket, my $answer, 4096;
    # The collector wants to stop or pause the agent. Node waits for its verdict. An alarm would outlive exec.
    if ($answer =~ m{^aep-gate: (\S+)\r}m) { alarm 0; exec $node, "$folder/aep.mjs", "hook", $agent, "--gate", $1; exit }
    # The agent that has called may take silence for an error. Only the collector has read who that is.
    print "{}\n" if $answer =~ m{^aep-expects-json:}m;
    exit if $answer =~ m{^HTTP/1.1 (2|400)}; # 400: the call cannot be read, and the collector has counted it as lost
    alarm 0;
  };

  # No collector confirmed the call. This process becomes the hook command, which can spool it. A child writes the call to its input.
  alarm 0;
  $ENV{AEP_HOOK_KEY} = $key;
  pipe STDIN, my $rest;
  if (fork) { exec $node, "$folder/aep.mjs", "hook", $agent; exit }
  close STDIN;
  close STDOUT;
  print $rest $call;
' "$folder" "$1" "$node"
