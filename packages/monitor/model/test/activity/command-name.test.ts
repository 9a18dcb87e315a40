import { expect, it } from 'vitest';

import { isNegativeAnswer, nameCommand } from '../../src/activity/command-name.js';
import { parseShell } from '../../src/activity/shell.js';

it.each([
  ['docker build -t shop .', 'docker build'],
  ['cd api && sudo DOCKER_BUILDKIT=1 docker buildx build . 2>&1 | tail -20', 'docker build'],
  ['docker-compose -f ci.yml up -d', 'docker compose up'],
  ['bash -lc "timeout 600 npm --prefix web run e2e -- --grep cart"', 'npm run e2e'],
  ['npm run test', 'npm test'],
  ['pnpm --filter web run build', 'pnpm build'],
  ['pnpm -w build', 'pnpm build'],
  ['uv run python -m pytest tests -x', 'pytest'],
  ['.venv/bin/python scripts/train.py --epochs 3', 'python train.py'],
  ['python manage.py migrate', 'python manage.py migrate'],
  ['python -c "import a.py"', 'python'],
  ['bash scripts/deploy.sh', 'deploy.sh'],
  ['git -C ../shop -c user.name=me commit -m "make && test"', 'git commit'],
  ['git add -A && git commit -m x && git push', 'git commit && git push'],
  ['make -j 8 -C build all', 'make all'],
  ['cargo +nightly clippy', 'cargo clippy'],
  ['./gradlew :app:assembleDebug', 'gradlew :app:assembleDebug'],
  ['gh pr checks 12 --watch', 'gh pr checks'],
  ['our-tool sync eu', 'our-tool sync'],
  ['our-tool --out dist', 'our-tool'],
  ['cat dump.sql | psql shop', 'psql'],
  ['grep -rn cart src | head', 'grep'],
  ['for f in *.png; do optipng "$f"; done', 'optipng'],
  ['sleep 1 && curl localhost', 'curl'],
  ['sleep 120; gh run view', 'gh run view'],
  ['cd shop', 'cd'],
  ['# nothing', null],
])('`%s` is named %s', (line, name) => {
  expect(nameCommand(parseShell(line))).toBe(name);
});

it.each([
  ['node --test', 'node --test'],
  ['DEBUG=1', null],
])('%s runs %s', (line, name) => {
  expect(nameCommand(parseShell(line))).toBe(name);
});

it.each([
  ['grep x a.ts', 1, true],
  ['grep x a.ts', 2, false],
  ['npm test', 1, false],
])('%s with exit code %i merely found nothing: %s', (line, exitCode, expected) => {
  expect(isNegativeAnswer(line, { exitCode, errorLine: null })).toBe(expected);
});
