# Runs ahead of every program, and ends it if a package tries to phone home. An exception wouldn't
# do, since exporters swallow them.
import os, sys

def stay_on_loopback(event, args):
    if event == "socket.getaddrinfo" and args[0] not in ("127.0.0.1", b"127.0.0.1"):
        print("Tried to reach", args[0], file=sys.stderr, flush=True)
        os._exit(1)

sys.addaudithook(stay_on_loopback)
