<script>
  import { connect } from '@aepkit/client';
  import { onMount } from 'svelte';

  let pending = $state({ requests: [], runs: [] });
  let problem = $state('');
  const show = (error) => (problem = error.message);
  let client;

  async function listen() {
    client = connect('/aep');
    const onPending = (next) => (pending = next);
    for await (const event of client.subscribe({ onPending })) console.log(event.type);
  }

  onMount(() => {
    listen().catch(show);
    return () => client.close();
  });
</script>

{#each pending.requests as request (request.id)}
  <p>
    {request.data?.prompt}
    <button onclick={() => client.respond(request, { option: 'allow' }).catch(show)}>Allow</button>
    <button onclick={() => client.respond(request, { option: 'deny' }).catch(show)}>Deny</button>
  </p>
{/each}
{#each pending.runs as run (run.id)}
  <button onclick={() => client.cancel(run).catch(show)}>Stop</button>
{/each}
<p role="alert">{problem}</p>
