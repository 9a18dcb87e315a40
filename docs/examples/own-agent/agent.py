# Prints one Event per line: python3 agent.py | aep emit -
# A pipe is one-way, so this program can't receive answers. ask.py can.
import datetime, itertools, json, uuid
session, seq = str(uuid.uuid4()), itertools.count()
def emit(type, run=None, **data):
    event = {"aep": "0.1", "id": str(uuid.uuid4()), "type": type, "agent": "night-shift",
             "time": datetime.datetime.now(datetime.timezone.utc).isoformat(), "capture": "full",
             "source": f"aep://localhost/agent/night-shift/session/{session}", "session": session}
    print(json.dumps({**event, "seq": next(seq), "data": data, **({"run": run} if run else {})}), flush=True)
emit("run.started", "turn-1", trigger="user", prompt="Check the backups")
emit("run.finished", "turn-1", summary="The backups are fine.")
emit("session.ended", reason="normal")
