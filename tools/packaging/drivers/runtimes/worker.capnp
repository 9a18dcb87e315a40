using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  services = [(name = "app", worker = .app), (name = "internet", network = (allow = ["local"]))],
  sockets = [(name = "http", http = (), service = "app")],
);

const app :Workerd.Worker = (
  modules = [(name = "worker", esModule = embed "bundles/worker.mjs")],
  compatibilityDate = "2026-01-01",
  compatibilityFlags = ["nodejs_compat"],
  durableObjectNamespaces = [(className = "Aep", uniqueKey = "aep")],
  durableObjectStorage = (inMemory = void),
  bindings = [
    (name = "AEP", durableObjectNamespace = "Aep"),
    (name = "AEP_URL", fromEnvironment = "AEP_URL"),
    (name = "AEP_TOKEN", fromEnvironment = "AEP_TOKEN"),
  ],
);
