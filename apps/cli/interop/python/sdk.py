# What AEP's Python SDK does with a server. sdk.test.mjs calls one function.
import asyncio, os, queue, threading
import aep_sdk as sdk
from aep_sdk import aio

URL, TOKEN = os.environ["AEP_URL"], os.environ["AEP_TOKEN"]
PATIENT_MS = 60_000

def start_session(name):
    sink = sdk.http_sink(URL, TOKEN, print, timeout_ms=PATIENT_MS)
    return sdk.Emitter("py", "host", sink, capture="full").session(name)

def note(session):
    # Python's splitlines() would take U+2028 for the end of a line.
    return session.emit("progress.status", {"message": "héllo 😀 \u2028 two\nlines"})

def reading(name):
    return {"token": TOKEN, "filter": {"session": name}, "capture": "full"}

def follow():
    session, received = start_session("followed"), queue.Queue()
    stored = note(session)
    sdk.subscribe(URL, received.put, from_="all", **reading("followed"))
    assert received.get() == stored
    live = note(session)
    assert received.get() == live

def resume():
    session = start_session("resumed")
    sent = [note(session) for _ in range(3)]

    async def read_after(position):
        events = await aio.subscribe(URL, from_=[position], live=False, **reading("resumed"))
        return [event async for event in events]

    assert asyncio.run(read_after({"session": "resumed", "epoch": 0, "seq": 0})) == sent[1:]

def control():
    accepts, executed = ["control.pause"], queue.Queue()
    socket = sdk.open_duplex(URL, token=TOKEN)
    socket.send_json({"type": "hello", "versions": ["0.1"], "role": "emitter",
                      "identity": {"agent": "py"}, "capabilities": {"control": {"accepts": accepts}}})
    assert socket.recv_json()["type"] == "hello"
    session = sdk.Emitter("py", "host", socket.send_json).session("controlled")
    session.emit("run.started", {"trigger": "user"}, run="turn-1")
    # The pong confirms that the server has that Event, and so knows the session.
    socket.send_json({"type": "ping"})
    assert socket.recv_json()["type"] == "pong"

    def obey():
        target = sdk.ControlTarget(session, accepts)
        for command in iter(socket.recv_json, None):
            target.handle(command, executed.put)

    threading.Thread(target=obey, daemon=True).start()
    client = sdk.ControlClient(URL, agent="ops", host="host", token=TOKEN)
    client.connect()
    assert "controlled" in [entry["session"] for entry in client.roster()]
    client.send("control.pause", "controlled", ack_window_ms=PATIENT_MS)
    print("executed", executed.get()["type"])
    try:
        client.send("control.resume", "controlled", ack_window_ms=PATIENT_MS)
    except sdk.NackError as error:
        print(error.reason, "control.resume")
