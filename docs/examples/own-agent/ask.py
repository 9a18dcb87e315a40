# Asks a question over a WebSocket. It needs `websockets` 11 or later, and AEP_TOKEN.
# It waits indefinitely, and exits with an error if the connection drops.
import datetime, itertools, json, os, uuid
from websockets.sync.client import connect

AGENT, session, seq = "cleanup", str(uuid.uuid4()), itertools.count()

def emit(type, data, **attributes):
    event = {"aep": "0.1", "id": str(uuid.uuid4()), "type": type, "agent": AGENT,
             "time": datetime.datetime.now(datetime.timezone.utc).isoformat(), "capture": "full",
             "source": f"aep://localhost/agent/{AGENT}/session/{session}", "session": session}
    socket.send(json.dumps({**event, "seq": next(seq), "data": data, **attributes}))
    return event["id"]

def receive(type):
    while (message := json.loads(socket.recv()))["type"] != type:
        if message["type"] == "ping":
            socket.send(json.dumps({**message, "type": "pong"}))
        elif message["type"] == "error":
            raise RuntimeError(message)
    return message

def ask(prompt):
    options = [{"id": "allow", "label": "Allow"}, {"id": "deny", "label": "Deny"}]
    data = {"kind": "permission", "prompt": prompt, "options": options, "respond_via": ["control"]}
    request = emit("attention.requested", data, severity="notice")
    while True:
        command = receive("control.attention.respond")
        option = command.get("data", {}).get("answer", {}).get("option")
        if command.get("subject") == request and option in ("allow", "deny"):
            break
        emit("control.rejected", {"reason": "invalid"}, cause=command["id"])
    emit("control.accepted", {}, cause=command["id"])
    links = {"subject": request, "cause": command["id"]}
    emit("attention.answered", {"answer": {"option": option}, "via": "control"}, **links)
    emit("attention.resolved", {"resolution": "answered"}, **links)
    return option == "allow"

url = os.environ.get("AEP_URL", "http://127.0.0.1:8787").replace("http", "ws", 1).rstrip("/")
headers = {"Authorization": f"Bearer {os.environ['AEP_TOKEN']}"}
with connect(f"{url}/socket", additional_headers=headers) as socket:
    socket.send(json.dumps({"type": "hello", "versions": ["0.1"], "role": "emitter",
                            "identity": {"agent": AGENT},
                            "capabilities": {"control": {"accepts": ["control.attention.respond"]}}}))
    receive("hello")
    print("Deleting them." if ask("Delete 12 old backups?") else "Keeping them.")
    emit("session.ended", {"reason": "normal"})
