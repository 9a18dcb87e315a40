import type { Rule } from '../rule.js';
import { anyOf } from '../text.js';

/**
 * Prefixes that share one rule: they must be followed by at least 20 characters, including a digit
 * to rule out ordinary names.
 */
const OTHER_PREFIX = anyOf(
  /dckr_[po]at_|sb_secret_|figd_|PMAK-|pul-/, // Docker, Supabase, Figma, Postman, Pulumi
  /bkua_|CCIP(?:AT|RJ)_|nfp_|HRKU-|rnd_/, // Buildkite, CircleCI, Netlify, Heroku, Render
  /tskey-|ntn_|napi_|shippo_(?:live|test)_|shptka_/, // Tailscale, Notion, Neon, Shippo, Shopify
  /sgp_|CFPAT-|rdme_|sq[pua]_|AKCp/, // Sourcegraph, Contentful, ReadMe, SonarQube, Artifactory
  /sq0[ac][ts]p-|EAAA[El]/, // Square
  /pscale_(?:tkn|pw|oauth)_|ATATT3|ATCTT3|ATBB/, // PlanetScale, Atlassian
  /vcp_|duffel_(?:live|test)_|ops_ey|cf[ua]t_/, // Vercel, Duffel, 1Password, Cloudflare
  /NR(?:AK|AL|IQ|II|JS)-|gl(?:sa|c)_|sntry[su]_/, // New Relic, Grafana, Sentry
  /ph[xs]_|lin_(?:api|oauth)_|dt0[cs]01\./, // PostHog, Linear, Dynatrace
);

type TokenRule = Rule & { readonly match: RegExp };

/**
 * Tokens with a known prefix. {@link Rule} explains the notation. An example without `⟦…⟧` is
 * secret as a whole.
 */
export const TOKENS: readonly TokenRule[] = [
  {
    finds: 'GitHub tokens',
    match: /gh[pousr]_[A-Za-z0-9]{20,}|github_pat_\w{20,}/,
    secret: ['gho_{a36}', 'x-⟦ghp_{a36}⟧', 'github_pat_{a22}_{a59}'],
    harmless: ['ghp_short', 'aghp_{a36}', 'github_pattern_of_the_day'],
  },
  {
    finds: 'GitLab tokens',
    match: /gl(?:pat|dt|rt|cbt|ptt|ft|soat|agent|oas|imt|ffct|wt)-[\w.-]{16,}|GR1348941[\w-]{20,}/,
    secret: ['glpat-{a20}', 'GR1348941{a20}'],
    harmless: ['glpat-short'],
  },
  {
    finds: 'Slack tokens',
    match: /xox[a-z](?:\.xox[a-z])?-[\w-]{10,}|xapp-\d[\w-]{10,}/,
    secret: ['xoxb-1234567890-1234567890123-{a24}', 'xapp-1-A0123-1234567890-{x64}'],
    harmless: ['xoxb-', 'xapp-launcher-window-frame'],
  },
  {
    finds: 'keys with the prefix sk-, such as those of OpenAI and Anthropic',
    match: /sk-(?=[\w-]{0,200}[0-9A-Z]|[a-z]{16})[\w-]{20,}/,
    secret: ['sk-{a48}', 'sk-proj-{a40}_{a40}', 'sk-ant-api03-{a93}', 'FOO_⟦sk-{a24}⟧'],
    harmless: [
      'risk-adjusted',
      'sk-folding-cube-wrapper-animation',
      'the disk-full-and-nothing-else-works state',
      'sk-short',
    ],
  },
  {
    finds: 'keys for Groq, Hugging Face, xAI, NVIDIA, Replicate and other model providers',
    match:
      /(?:gsk_|sess-|hf_|api_org_)[A-Za-z0-9]{30,}|(?:xai|pplx|csk)-[A-Za-z0-9]{40,}|(?:nvapi-|pcsk_|tvly-|tgp_v1_|lsv2_[ps][tk]_|vk-)[\w-]{30,}|r8_[A-Za-z0-9]{32,}/,
    secret: ['gsk_{a52}', 'xai-{a80}', 'nvapi-{a64}', 'hf_{a34}', 'r8_{a37}', 'tgp_v1_{a43}'],
    harmless: ['gsk_short', 'xai-grok', 'hf_hub_download'],
  },
  {
    finds: 'Google keys',
    match: /AIza[\w-]{35,}|GOCSPX-[\w-]{24,}|ya29\.[\w-]{30,}|1\/\/0[\w-]{40,}/,
    secret: ['AIza{a35}', 'GOCSPX-{a28}', 'ya29.{a60}', '1//0{a40}-{a58}'],
    harmless: ['AIzaShort', 'ya29.x', 'print(1//0)'],
  },
  {
    finds: 'Amazon Bedrock keys',
    match: /(?:ABSK|bedrock-api-key-)[A-Za-z0-9+/]{60,}={0,2}/,
    secret: ['ABSK{a60}/{a66}=', 'bedrock-api-key-{a120}=='],
    harmless: ['ABSK{a8}', 'bedrock-api-key-rotation'],
  },
  {
    finds: 'Salesforce access and refresh tokens',
    match: /(?:00D[A-Za-z0-9]{12}!|5Aep861)[\w.]{40,}={0,2}/,
    secret: ['00D{a12}!AQ{a40}.{a53}', '5Aep861{a30}_.{a48}'],
    harmless: ['org 00D{a12}!'],
  },
  {
    finds: 'Dropbox tokens',
    match: /sl\.(?:u\.)?[\w-]{100,}/,
    secret: ['sl.{a70}-{a66}', 'sl.u.{a140}'],
    harmless: ['sl.wikipedia.org'],
  },
  {
    finds: 'Docker Swarm join tokens and unlock keys',
    match: /SWM(?:TKN|KEY)-\d-[\w+/-]{40,}/,
    secret: ['SWMTKN-1-{x50}-{x25}', 'SWMKEY-1-{a20}+/{a21}'],
    harmless: ['SWMTKN-1-…'],
  },
  {
    finds: 'Stripe keys',
    match: /[sr]k_(?:live|test|prod|org)_[A-Za-z0-9]{16,}/,
    secret: ['sk_live_{a24}'],
    harmless: ['sk_live_', 'task_live_reload_is_on'],
  },
  {
    finds: 'tokens for npm, PyPI, RubyGems, NuGet and crates.io',
    match:
      /npm_[A-Za-z0-9]{30,}|pypi-Ag[\w-]{30,}|rubygems_[0-9a-f]{40,}|(?:oy2[a-z0-9]{43}|cio(?:_tp_)?[A-Za-z0-9]{32})(?!\w)/,
    secret: ['npm_{a36}', 'pypi-AgEIcHlwaS5vcmc{a60}', 'oy2{x43}', 'cio{a32}', 'cio_tp_{a32}'],
    harmless: ['npm_config_registry', 'pypi-publish', 'cio{a40}', 'deploy2{x43}'],
  },
  {
    finds: 'keys for SendGrid, Mailgun, Brevo, Resend and Twilio',
    match:
      /SG\.[\w-]{16,32}\.[\w-]{16,64}|key-[0-9a-f]{32}|(?:xkeysib|xsmtpsib)-[\w-]{64,}|re_[A-Za-z0-9]{8}_[A-Za-z0-9]{20,}|SK[0-9a-f]{32}/,
    secret: ['SG.{a22}.{a43}', 'key-{x32}', 're_{a8}_{a24}', 'SK{x32}'],
    harmless: ['SG.1', 'key-value', 're_match_all_of_these_words', 'TASK{x32}'],
  },
  {
    finds: 'Alibaba Cloud and Tencent Cloud key ids',
    match: /LTAI[A-Za-z0-9]{16,26}|AKID[A-Za-z0-9]{32}/,
    secret: ['LTAI{a20}', 'AKID{a32}'],
    harmless: ['LTAI', 'AKID{a8}'],
  },
  {
    finds:
      'hexadecimal tokens for DigitalOcean, Shopify, Databricks, Supabase, aepkit and Airtable',
    match:
      /(?:do[opr]_v1_|shp(?:at|ss|ca|pa)_|dapi|dose|dkea|sbp_|aep_)[0-9a-f]{32,}|pat[A-Za-z0-9]{14}\.[0-9a-f]{40,}/,
    secret: ['dop_v1_{x64}', 'aep_{x64}', 'shpat_{x32}', 'dapi{x32}', 'pat{a14}.{x64}'],
    harmless: ['dapi{x8}', 'sbp_x', 'patch.diff'],
  },
  {
    finds: 'aepkit keys, ntfy tokens and Standard Webhooks secrets',
    match: /aepk_[\w-]{20,}|tk_[a-z0-9]{29}(?!\w)|whsec_[\w+/=]{20,}/,
    secret: ['aepk_{a22}', '/#code=⟦aepk_{a20}-_⟧', 'tk_{x29}', 'whsec_{a10}+/{a10}=='],
    harmless: ['aepk_short', 'tk_messageBox'],
  },
  {
    finds: 'tokens for other hosts and tools',
    match: new RegExp(String.raw`${OTHER_PREFIX}(?=[\w-]{0,200}\d)[\w-]{20,}`),
    secret: ['dckr_pat_{a27}', 'ATATT3{a100}', 'NRAK-{u27}'],
    harmless: ['glsa_x'],
  },
  {
    finds: 'tokens and keys for Vault, Doppler, Fly.io, age, Twitch and others',
    match:
      /hv[sbr]\.[\w-]{20,}|(?:dp\.[a-z]{2,5}|st\.prod)\.[\w.-]{30,}|f[mo][12]_[\w+/=-]{20,}|AGE-SECRET-KEY-1[0-9A-Z]{50,}|live_\d{6,12}_[A-Za-z0-9]{28,}/,
    secret: ['hvs.{a90}', 'dp.pt.{a43}', 'fm2_{a60}', 'AGE-SECRET-KEY-1{u58}'],
    harmless: ['hvs.example', 'AGE-SECRET-KEY-1'],
  },
].map(markSecrets);

/** Combines token patterns into one rule, so that the text is only scanned once. */
export function tokenRule(sources: readonly string[]): Rule {
  return {
    finds: 'tokens',
    match: new RegExp(`(?<![A-Za-z0-9])(?:${sources.join('|')})`, 'g'),
    secret: [],
    harmless: [],
  };
}

function markSecrets(rule: TokenRule): TokenRule {
  return { ...rule, secret: rule.secret.map((text) => (text.includes('⟦') ? text : `⟦${text}⟧`)) };
}
