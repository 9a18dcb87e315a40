<!-- In TypeScript, `client` is a `SocketClient` and `pending` a `Pending`, from @aepkit/client. -->
<script setup>
import { connect } from '@aepkit/client';
import { onMounted, onUnmounted, ref } from 'vue';

const pending = ref({ requests: [], runs: [] });
const problem = ref('');
const show = (error) => (problem.value = error.message);
let client;

async function listen() {
  client = connect('/aep');
  const onPending = (next) => (pending.value = next);
  for await (const event of client.subscribe({ onPending })) console.log(event.type);
}

onMounted(() => listen().catch(show));
onUnmounted(() => client?.close());
</script>

<template>
  <p v-for="request in pending.requests" :key="request.id">
    {{ request.data?.prompt }}
    <button @click="client.respond(request, { option: 'allow' }).catch(show)">Allow</button>
    <button @click="client.respond(request, { option: 'deny' }).catch(show)">Deny</button>
  </p>
  <button v-for="run in pending.runs" :key="run.id" @click="client.cancel(run).catch(show)">
    Stop
  </button>
  <p role="alert">{{ problem }}</p>
</template>
