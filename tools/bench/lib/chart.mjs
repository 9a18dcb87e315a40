// Draws the chart of the performance page.

/** Separate runs of the same code differ by about this factor. */
const NOISE = 1.3;

const CHART_WIDTH = 660;
const ROW_HEIGHT = 21;
const HEADER_HEIGHT = 38;
const PEER_COLUMN_X = 218;
const AXIS_X = 530;
const LONGEST_BAR = 140;
const CHART_STYLE = `
  text { font: 12px system-ui, sans-serif; fill: #1f2328; dominant-baseline: central }
  .muted { fill: #59636e }
  .faster { fill: #0969da }
  .tie { fill: #8c959f }
  .slower { fill: #bc4c00 }
  line { stroke: #d1d9e0 }`;

const toFactor = (speed) => Math.max(speed, 1 / speed);
const formatFactor = (speed) =>
  `${toFactor(speed).toLocaleString('en', { maximumSignificantDigits: 2 })}×`;
const isTie = (speed) => toFactor(speed) < NOISE;
const escapeXml = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

/** Returns an SVG chart with a bar for every job, on a logarithmic scale. */
export function renderChart(jobs) {
  const height = HEADER_HEIGHT + (jobs.length + 0.5) * ROW_HEIGHT;
  const scale = LONGEST_BAR / Math.max(1, ...jobs.map(({ speed }) => Math.abs(Math.log(speed))));
  const bars = jobs.map((job, index) => {
    const y = HEADER_HEIGHT + (index + 0.5) * ROW_HEIGHT;
    return `<g transform="translate(0 ${y})">${renderBar(job, jobs[index - 1], scale)}</g>`;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${CHART_WIDTH}" viewBox="0 0 ${CHART_WIDTH} ${height}">
<style>${CHART_STYLE}</style>
<rect width="100%" height="100%" rx="8" fill="#fff"/>
<g font-weight="600" transform="translate(0 22)">
<text x="16">Job</text>
<text x="${PEER_COLUMN_X}">Peer</text>
<text x="${AXIS_X - 8}" text-anchor="end" class="slower">aepkit is slower</text>
<text x="${AXIS_X + 8}" class="faster">aepkit is faster</text>
</g>
<line x1="${AXIS_X}" x2="${AXIS_X}" y1="12" y2="${height - 12}"/>
${bars.join('\n')}
</svg>
`;
}

function renderBar({ group, title, peer, speed }, previous, scale) {
  const length = Math.round(Math.abs(Math.log(speed)) * scale);
  const side =
    speed >= 1
      ? { name: 'faster', barX: AXIS_X, labelX: AXIS_X + length + 6, anchor: 'start' }
      : { name: 'slower', barX: AXIS_X - length, labelX: AXIS_X - length - 6, anchor: 'end' };
  const top = -ROW_HEIGHT / 2;
  const divider = `<line x1="16" x2="${CHART_WIDTH - 16}" y1="${top}" y2="${top}"/>`;
  return [
    group === previous?.group ? '' : divider,
    `<text x="16">${escapeXml(title)}</text>`,
    `<text x="${PEER_COLUMN_X}" class="muted">${escapeXml(peer)}</text>`,
    `<rect x="${side.barX}" y="-6" width="${length}" height="12" class="${isTie(speed) ? 'tie' : side.name}"/>`,
    `<text x="${side.labelX}" text-anchor="${side.anchor}">${isTie(speed) ? 'level' : formatFactor(speed)}</text>`,
  ].join('');
}
