import type { Rule } from '../rule.js';
import { hasBothCases } from '../values.js';

/**
 * Prefixes that share one rule: they must be followed by at least 20 characters, including a digit
 * to rule out ordinary names.
 */
const OTHER_PREFIX =
  'dckr_[po]at_|sb_secret_|figd_|PMAK-|pul-|bkua_|CCIP(?:AT|RJ)_|nfp_|HRKU-|rnd_|tskey-|ntn_|napi_|shippo_(?:live|test)_|shptka_|sgp_|CFPAT-|rdme_|sq[pua]_|AKCp' +
  '|sq0[ac][ts]p-|EAAA[El]|pscale_(?:tkn|pw|oauth)_|ATATT3|ATCTT3|ATBB|vcp_|duffel_(?:live|test)_|ops_ey|cf[ua]t_|NR(?:AK|AL|IQ|II|JS)-|gl(?:sa|c)_|sntry[su]_|ph[xs]_|lin_(?:api|oauth)_|dt0[cs]01\\.';

/** Tokens with a known prefix. {@link Rule} explains the notation. */
export const TOKENS: readonly Rule[] = [
  token(
    'GitHub tokens',
    /gh[pousr]_[A-Za-z0-9]{20,}|github_pat_\w{20,}/,
    ['gho_{a36}', 'x-⟦ghp_{a36}⟧', 'github_pat_{a22}_{a59}'],
    ['ghp_short', 'aghp_{a36}', 'github_pattern_of_the_day'],
  ),
  token(
    'GitLab tokens',
    /gl(?:pat|dt|rt|cbt|ptt|ft|soat|agent|oas|imt|ffct|wt)-[\w.-]{16,}|GR1348941[\w-]{20,}/,
    ['glpat-{a20}', 'GR1348941{a20}'],
    ['glpat-short'],
  ),
  token(
    'Slack tokens',
    /xox[a-z](?:\.xox[a-z])?-[\w-]{10,}|xapp-\d[\w-]{10,}/,
    ['xoxb-1234567890-1234567890123-{a24}', 'xapp-1-A0123-1234567890-{x64}'],
    ['xoxb-', 'xapp-launcher-window-frame'],
  ),
  token(
    'keys with the prefix sk-, such as those of OpenAI and Anthropic',
    /sk-(?=[\w-]{0,200}[0-9A-Z]|[a-z]{16})[\w-]{20,}/,
    ['sk-{a48}', 'sk-proj-{a40}_{a40}', 'sk-ant-api03-{a93}', 'FOO_⟦sk-{a24}⟧'],
    [
      'risk-adjusted',
      'sk-folding-cube-wrapper-animation',
      'the disk-full-and-nothing-else-works state',
      'sk-short',
    ],
  ),
  token(
    'keys for other model providers',
    /(?:gsk_|sess-|hf_|api_org_)[A-Za-z0-9]{30,}|(?:xai|pplx|csk)-[A-Za-z0-9]{40,}|(?:nvapi-|pcsk_|tvly-|tgp_v1_|lsv2_[ps][tk]_|vk-)[\w-]{30,}|r8_[A-Za-z0-9]{32,}/,
    ['gsk_{a52}', 'xai-{a80}', 'nvapi-{a64}', 'hf_{a34}', 'r8_{a37}', 'tgp_v1_{a43}'],
    ['gsk_short', 'xai-grok', 'hf_hub_download'],
  ),
  token(
    'Google keys',
    /AIza[\w-]{35,}|GOCSPX-[\w-]{24,}|ya29\.[\w-]{30,}|1\/\/0[\w-]{40,}/,
    ['AIza{a35}', 'GOCSPX-{a28}', 'ya29.{a60}', '1//0{a40}-{a58}'],
    ['AIzaShort', 'ya29.x', 'print(1//0)'],
  ),
  token(
    'Amazon Bedrock keys',
    /(?:ABSK|bedrock-api-key-)[A-Za-z0-9+/]{60,}={0,2}/,
    ['ABSK{a60}/{a66}=', 'bedrock-api-key-{a120}=='],
    ['ABSK{a8}', 'bedrock-api-key-rotation'],
  ),
  token(
    'Salesforce access and refresh tokens',
    /(?:00D[A-Za-z0-9]{12}!|5Aep861)[\w.]{40,}={0,2}/,
    ['00D{a12}!AQ{a40}.{a53}', '5Aep861{a30}_.{a48}'],
    ['org 00D{a12}!'],
  ),
  token(
    'Dropbox tokens',
    /sl\.(?:u\.)?[\w-]{100,}/,
    ['sl.{a70}-{a66}', 'sl.u.{a140}'],
    ['sl.wikipedia.org'],
  ),
  token(
    'Docker Swarm join tokens and unlock keys',
    /SWM(?:TKN|KEY)-\d-[\w+/-]{40,}/,
    ['SWMTKN-1-{x50}-{x25}', 'SWMKEY-1-{a20}+/{a21}'],
    ['SWMTKN-1-…'],
  ),
  token(
    'Stripe keys',
    /[sr]k_(?:live|test|prod|org)_[A-Za-z0-9]{16,}/,
    ['sk_live_{a24}'],
    ['sk_live_', 'task_live_reload_is_on'],
  ),
  token(
    'package registry tokens',
    /npm_[A-Za-z0-9]{30,}|pypi-Ag[\w-]{30,}|rubygems_[0-9a-f]{40,}|(?:oy2[a-z0-9]{43}|cio(?:_tp_)?[A-Za-z0-9]{32})(?!\w)/,
    ['npm_{a36}', 'pypi-AgEIcHlwaS5vcmc{a60}', 'oy2{x43}', 'cio{a32}', 'cio_tp_{a32}'],
    ['npm_config_registry', 'pypi-publish', 'cio{a40}', 'deploy2{x43}'],
  ),
  token(
    'keys for mail and message services',
    /SG\.[\w-]{16,32}\.[\w-]{16,64}|key-[0-9a-f]{32}|(?:xkeysib|xsmtpsib)-[\w-]{64,}|re_[A-Za-z0-9]{8}_[A-Za-z0-9]{20,}|SK[0-9a-f]{32}/,
    ['SG.{a22}.{a43}', 'key-{x32}', 're_{a8}_{a24}', 'SK{x32}'],
    ['SG.1', 'key-value', 're_match_all_of_these_words', 'TASK{x32}'],
  ),
  token(
    'Alibaba Cloud and Tencent Cloud key ids',
    /LTAI[A-Za-z0-9]{16,26}|AKID[A-Za-z0-9]{32}/,
    ['LTAI{a20}', 'AKID{a32}'],
    ['LTAI', 'AKID{a8}'],
  ),
  token(
    'tokens with a hexadecimal part',
    /(?:do[opr]_v1_|shp(?:at|ss|ca|pa)_|dapi|dose|dkea|sbp_|aep_)[0-9a-f]{32,}|pat[A-Za-z0-9]{14}\.[0-9a-f]{40,}/,
    ['dop_v1_{x64}', 'aep_{x64}', 'shpat_{x32}', 'dapi{x32}', 'pat{a14}.{x64}'],
    ['dapi{x8}', 'sbp_x', 'patch.diff'],
  ),
  token(
    'aepkit keys, ntfy tokens and Standard Webhooks secrets',
    /aepk_[\w-]{20,}|tk_[a-z0-9]{29}(?!\w)|whsec_[\w+/=]{20,}/,
    ['aepk_{a22}', '/#code=⟦aepk_{a20}-_⟧', 'tk_{x29}', 'whsec_{a10}+/{a10}=='],
    ['aepk_short', 'tk_messageBox'],
  ),
  token(
    'tokens for other hosts and tools',
    new RegExp(String.raw`(?:${OTHER_PREFIX})(?=[\w-]{0,200}\d)[\w-]{20,}`),
    ['dckr_pat_{a27}', 'ATATT3{a100}', 'NRAK-{u27}'],
    ['glsa_x'],
  ),
  token(
    'tokens for secret stores and others',
    /hv[sbr]\.[\w-]{20,}|(?:dp\.[a-z]{2,5}|st\.prod)\.[\w.-]{30,}|f[mo][12]_[\w+/=-]{20,}|AGE-SECRET-KEY-1[0-9A-Z]{50,}|live_\d{6,12}_[A-Za-z0-9]{28,}/,
    ['hvs.{a90}', 'dp.pt.{a43}', 'fm2_{a60}', 'AGE-SECRET-KEY-1{u58}'],
    ['hvs.example', 'AGE-SECRET-KEY-1'],
  ),
];

/** Combines token patterns into one rule, so that the text is only scanned once. */
export function tokenRule(sources: readonly string[]): Rule {
  return {
    finds: 'tokens',
    match: new RegExp(`(?<![A-Za-z0-9])(?:${sources.join('|')})`, 'g'),
    secret: [],
    harmless: [],
  };
}

function token(
  finds: string,
  match: RegExp,
  secret: readonly string[],
  harmless: readonly string[],
): Rule {
  return {
    finds,
    match,
    secret: secret.map((text) => (text.includes('⟦') ? text : `⟦${text}⟧`)),
    harmless,
  };
}

/**
 * The base64 lines of a truncated PEM block, each optionally prefixed with quotes, comment markers
 * or a line number.
 */
const PEM_LINES =
  /(?:[\s"'`,|>#*\\]{0,20}(?:\d{1,6}(?:→|\t|: ?))?[A-Za-z0-9+/=]{16,})*(?:\s{1,20}[A-Za-z0-9+/=]{1,15}(?=\s|$))?/;

/** Secrets with a recognizable format. */
export const FORMS: readonly Rule[] = [
  {
    finds: 'PEM blocks, even if truncated',
    match: new RegExp(
      `-{4,5} ?BEGIN [A-Z0-9 ]{1,80}-{4,5}(?:[^-]*(?:-(?!-{3})[^-]*){0,2000}-{4,5} ?END [A-Z0-9 ]{1,80}-{4,5}|${PEM_LINES.source})`,
      'g',
    ),
    secret: [
      'a\n⟦-----BEGIN RSA PRIVATE KEY-----\n{a64}\n{a20}\n-----END RSA PRIVATE KEY-----⟧\nb',
      '⟦-----BEGIN PRIVATE KEY-----\n{a64}\n{a64}⟧\n[cut here]',
    ],
    harmless: ['BEGIN TRANSACTION; END', '----- BEGIN -----', 'the BEGIN and END marks'],
  },
  {
    finds: 'PEM blocks and service accounts in base64',
    // These encode `-----BEGIN`, and `{"type": "service_account"` with three kinds of spacing.
    match:
      /(?:LS0tLS1CRUdJTi|eyJ0eXBlIjogInNlcnZpY2VfYWNjb3VudC|eyJ0eXBlIjoic2VydmljZV9hY2NvdW50|ewogICJ0eXBlIjogInNlcnZpY2VfYWNjb3VudC)[\w+/=-]{20,}(?:\r?\n[\w+/=-]{20,})*/g,
    secret: ['tls.key: ⟦LS0tLS1CRUdJTi{a60}⟧'],
    harmless: ['data:image/png;base64,{a60}'],
  },
  {
    finds: 'PuTTY private keys',
    before: /Private-Lines: \d{1,3}\s{1,2}/g,
    value: /[\w+/=]{16,}(?:\r?\n[\w+/=]{16,})*/y,
    secret: ['Private-Lines: 2\n⟦{a64}\n{a40}⟧'],
    harmless: ['Public-Lines: 2\n{a64}'],
  },
  {
    finds: 'AWS key ids',
    match: /AKIA[0-9A-Z]{16,}|(?<![A-Za-z0-9])A(?:SI|BI|CC)A[0-9A-Z]{16,}/g,
    secret: ['FOO_⟦AKIA{u16}⟧_BAR', 'x⟦AKIA{u16}⟧', '%22⟦ASIA{u16}⟧'],
    harmless: ['AKIA is a prefix', 'FANTASIA2024EDITIONFINALCUT'],
  },
  {
    finds: 'AWS secret keys, if the text also contains a key id',
    needs: /A[KS]IA[0-9A-Z]{16}/,
    match: /(?<![\w/+])[A-Za-z0-9/+]{40}(?![\w/+=])/g,
    accepts: hasBothCases,
    secret: ['⟦AKIA{u16}⟧,⟦{a40}⟧'],
    harmless: ['{a40}'],
  },
  {
    finds: 'JSON Web Tokens',
    // `eyJ` encodes `{"`. A word without dots matches too and is then rejected, so that a long one
    // is not searched again from each `eyJ`.
    match: /eyJ[\w-]*(?:\.[\w-]+\.[\w-]*(?:\.[\w-]+){0,2})?/g,
    accepts: (value) => value.includes('.'),
    secret: [
      '⟦eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.{a43}⟧',
      'x⟦eyJa.b.c⟧',
      '⟦eyJhbGciOiJub25lIn0.eyJzdWIiOiIxIn0.⟧',
    ],
    harmless: ['eyJhbGciOiJIUzI1NiJ9', 'com.example.service.v1'],
  },
  {
    finds: 'tokens with an infix: Azure, Terraform, and Telegram and Discord bots',
    needs: /\dQ~|AZDO|\.atlasv1\.|:AA|\.[\w-]{6}\.[\w-]{27}/,
    match:
      /[\w.~-]{3}\dQ~[\w.~-]{30,}|(?<![A-Za-z0-9])(?:[A-Za-z0-9]{70,80}AZDO[A-Za-z0-9]{4}|[A-Za-z0-9]{14}\.atlasv1\.[\w-]{60,}|\d{6,12}:AA[\w-]{30,}|[MNO][\w-]{22,27}\.[\w-]{6}\.[\w-]{27,})/g,
    secret: [
      '⟦abc8Q~{a34}⟧',
      '⟦{a38}{a38}AZDO{a4}⟧',
      '⟦{a14}.atlasv1.{a67}⟧',
      '⟦1234567890:AA{a33}⟧',
      '⟦M{a23}.{a6}.{a30}⟧',
    ],
    harmless: ['8Q~', 'the AZDO pipeline', '10:20:AAA', 'com.example.service.v1'],
  },
  {
    finds: 'crypt password hashes',
    match:
      /\$(?:[1567yPH]|gy|apr1|2[abxy]|argon2(?:id?|d)|scrypt|pbkdf2(?:-sha\d{1,3})?)\$[\w./$=,+-]{20,}/g,
    secret: ['bob:⟦$apr1$q7Gw2ZtK$9vXb4LmR1sYc8PnH5dJf3A⟧'],
    harmless: ['sed s/$5/$6/', 'costs $5 or $6'],
  },
];
