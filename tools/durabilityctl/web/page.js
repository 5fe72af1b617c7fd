// Lays out what the server says. Names come from the network: they go in as text, never as markup.
'use strict';

const drawn = new Set(['svg', 'rect', 'line', 'circle', 'text']);

function make(name, attributes = {}, ...children) {
  const node = drawn.has(name) ? document.createElementNS('http://www.w3.org/2000/svg', name)
                               : document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  node.append(...children.flat().filter((child) => child !== '' && child !== null));
  return node;
}

// Makes `old` look like `wanted` and leaves alone what is the same: focus, selection and scrolling stay.
function patch(old, wanted) {
  if (old.nodeName !== wanted.nodeName || old.id !== wanted.id || old.nodeName === 'CANVAS') {
    old.replaceWith(wanted);
    return;
  }
  if (old.dataset?.version && old.dataset.version === wanted.dataset.version) return;
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== wanted.data) old.data = wanted.data;
    return;
  }
  for (const {name} of [...old.attributes]) if (!wanted.hasAttribute(name)) old.removeAttribute(name);
  for (const {name, value} of wanted.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  const children = [...wanted.childNodes];  // those that are new leave `wanted`
  children.forEach((child, i) => {
    const is_elsewhere = child.id && old.childNodes[i]?.id !== child.id;
    const moved = is_elsewhere && [...old.childNodes].slice(i).find((one) => one.id === child.id);
    if (moved) old.insertBefore(moved, old.childNodes[i]);
    if (old.childNodes[i]) patch(old.childNodes[i], child); else old.append(child);
  });
  while (old.childNodes.length > children.length) old.lastChild.remove();
}

function show(...children) {
  patch(document.getElementById('view'), make('main', {id: 'view'}, ...children));
}

function clock(ms) {
  const time = new Date(ms);
  const is_today = time.toDateString() === new Date().toDateString();
  return time[is_today ? 'toLocaleTimeString' : 'toLocaleString']([], {hourCycle: 'h23'});
}

const quiet = (...texts) => make('p', {class: 'quiet small'}, texts.filter((text) => text).join(' · '));
const cure = (text) => text && make('p', {class: 'cure'}, text);

// What has crashed

function rescues(all, heading) {
  const step = ({purpose, command}) => [make('dt', {}, purpose), make('dd', {}, make('code', {}, command))];
  const rescued = ({name, path, text, steps}) => make('li', {},
    make('p', {}, make('a', {href: '#/topic/' + path}, name), ' ', text), make('dl', {}, steps.flatMap(step)));
  const rescue = ({headline, topics}, i) => make('div', {},
    make(i ? 'h2' : heading, {tabindex: -1}, headline), make('ul', {}, topics.map(rescued)));
  return all.length ? make('section', {id: 'rescues'}, all.map(rescue)) : '';
}

// All topics

function topic_row(topic) {
  const cell = (...children) => make('td', {role: 'cell'}, ...children);
  const number = (label, text) => make('td', {role: 'cell', class: 'number', 'data-label': label}, String(text));
  return make('tr', {role: 'row', id: topic.path + topic.name},
    cell(make('a', {href: '#/topic/' + topic.path}, topic.name)),
    cell(make('span', {class: 'survives ' + topic.survives}, topic.survives === '-' ? 'nothing' : topic.survives)),
    number('Kept', topic.kept),
    number('Size', topic.size),
    number('Publishers', topic.publishers),
    number('Late readers', topic.late_readers),
    cell(make('span', {class: topic.is_trouble ? 'bad' : 'quiet'}, topic.state, topic.unpublished && ` (${topic.unpublished})`)));
}

function overview(said) {
  const title = (text, kind = '') => make('th', {scope: 'col', role: 'columnheader', class: kind}, text);
  const titles = [title('Topic'), title('Survives'), title('Kept', 'number'), title('Size', 'number'),
    title('Publishers', 'number'), title('Late readers', 'number'), title('State')];
  const concern = ({about, text, cure: what}) =>
    make('li', {}, make('p', {}, about && make('strong', {}, about + ': '), text), cure(what));
  show(
    rescues(said.rescues, 'h1'),
    make(said.rescues.length ? 'h2' : 'h1', {'aria-live': 'polite', tabindex: -1}, said.headline),
    said.concerns.length ? make('section', {class: 'concerns', id: 'concerns'},
      make('h2', {}, 'Needs attention'), make('ul', {}, said.concerns.map(concern))) : '',
    said.topics.length ? make('table', {role: 'table', id: 'topics'},
      make('thead', {role: 'rowgroup'}, make('tr', {role: 'row'}, titles)),
      make('tbody', {role: 'rowgroup'}, said.topics.map(topic_row))) : '',
    said.notes.map((note) => quiet(note)));
}

// The messages of a topic

// Occupied cells dark, free ones white, unknown ones clear; the first row of the message is the lowest.
function drawing({width, height, cells}) {
  const canvas = make('canvas', {width, height, role: 'img', 'aria-label': 'The map, as a picture'});
  const context = canvas.getContext('2d');
  const picture = context.createImageData(width, height);
  for (let i = 0; i < cells.length; ++i) {
    if (cells[i] === ' ') continue;
    const at = 4 * ((height - 1 - Math.floor(i / width)) * width + i % width);
    picture.data.fill(255 - 25 * Number(cells[i]), at, at + 3);
    picture.data[at + 3] = 255;
  }
  context.putImageData(picture, 0, 0);
  return canvas;
}

// Names of members stand out.
function yaml(text) {
  const parts = text.split(/^((?:[ ]|- )*\w+:(?= |$))/m);
  return make('pre', {tabindex: 0}, parts.map((part, i) => i % 2 ? make('span', {class: 'key'}, part) : part));
}

function message(one, publishers) {
  const from = publishers.find(({id}) => id === one.publisher)?.name ?? one.publisher;
  return make('li', {class: 'message'},
    quiet(`${from} at ${clock(one.received_ms)}, ${one.size}`),
    one.problem ? make('p', {}, 'The message cannot be decoded: ' + one.problem) : yaml(one.text),
    one.grid ? drawing(one.grid) : '');
}

let messages = {version: '', list: []};

// Reading the store costs time: only when something changed, and the less often the longer it takes.
async function look_at_messages(path, said) {
  const version = path + ' ' + said.groups.map((group) => group.changes).join() + ' ' + said.versions_key;
  const is_other = !messages.version.startsWith(path + ' ');
  if (messages.version === version || (!is_other && Date.now() < messages.next)) return;
  if (is_other) messages = {version: path + ' ', list: []};
  const begun = Date.now();
  messages.next = begun + longest_wait;
  const {messages: list, older, problem, versions} = await ask('api/messages?' + path);
  const remark = problem || (older ? `and ${older} older` : list.length ? '' : 'No message is stored.');
  messages = {version, list, versions, remark, next: Date.now() + 1000 + 10 * (Date.now() - begun)};
  look();
}

function latest_messages(publishers) {
  const is_shown = document.getElementById('messages')?.dataset.version === messages.version;
  return make('section', {id: 'latest'},
    make('h2', {}, 'Latest messages'),
    make('ul', {id: 'messages', 'data-version': messages.version},
      is_shown ? [] : messages.list.map((one) => message(one, publishers))),
    messages.remark ? quiet(messages.remark) : '');
}

// The versions of a topic, side by side

// The pictures have one scale, and `side` is the longest side of any.
function version_drawing(grid, side) {
  const canvas = drawing(grid);
  canvas.style.width = 100 * grid.width / side + '%';
  return canvas;
}

function version_card(one, side) {
  return make('li', {},
    make('p', {}, make('strong', {}, one.name), one.marks && make('span', {class: 'quiet small'}, ' ' + one.marks)),
    one.grid ? version_drawing(one.grid, side) : '',
    one.measures ? make('p', {class: 'small'}, one.measures) : '',
    quiet(one.source, one.written_ms && clock(one.written_ms), one.size),
    one.keep ? make('p', {class: 'small'}, 'To save it: ', make('code', {}, one.keep)) : '',
    one.command ? make('p', {class: 'small'}, one.keep ? 'Then, to restore it: ' : 'To restore it: ',
      make('code', {}, one.command)) : '');
}

function versions_section() {
  const is_shown = document.getElementById('versions')?.dataset.version === messages.version;
  const side = Math.max(...(messages.versions ?? []).map(({grid}) => grid ? Math.max(grid.width, grid.height) : 0));
  return messages.versions?.length ? make('section', {id: 'earlier'},
    make('h2', {}, 'Versions'),
    make('ul', {id: 'versions', 'data-version': messages.version},
      is_shown ? [] : messages.versions.map((one) => version_card(one, side)))) : '';
}

// The line of time

const second = 1e3, minute = 60 * second, hour = 60 * minute, day = 24 * hour;
const ruler = [[10 * second, '10 s'], [30 * second, '30 s'], [minute, '1 min'], [2 * minute, '2 min'],
  [5 * minute, '5 min'], [15 * minute, '15 min'], [hour, '1 h'], [3 * hour, '3 h'], [12 * hour, '12 h'],
  [day, '1 d'], [3 * day, '3 d'], [10 * day, '10 d'], [30 * day, '30 d'], [180 * day, '180 d']];

// Draws on lines that end now. What is recent has more room: a minute ago and a week ago are both to be seen.
function pencil(now, first) {
  const length = (ms) => Math.log1p(Math.max(0, ms) / (20 * second));
  const whole = length(Math.max(minute, now - first) * 1.15);
  const place = (time) => Math.max(0, 100 - 100 * length(now - time) / whole);
  const percent = (number) => number.toFixed(2) + '%';
  let free = 94;  // up to where the ruler has room for another word
  const ticks = ruler.map(([ago, text]) => ({x: place(now - ago), text}))
    .filter(({x}) => x > 3 && x < free && (free = x - 9));
  return {
    line: (...marks) => make('svg', {'aria-hidden': 'true'}, ticks.map(({x}) =>
      make('line', {class: 'tick', x1: percent(x), x2: percent(x), y1: 0, y2: 24})), ...marks),
    words: () => make('svg', {class: 'ruler', 'aria-hidden': 'true'},
      ticks.map(({x, text}) => make('text', {x: percent(x), y: 14}, text)),
      make('text', {class: 'now', x: '100%', y: 14}, 'now')),
    stay: (from, until) => make('rect', {class: 'stay', x: percent(place(from)), y: 6, rx: 4, height: 12,
      width: percent(Math.max(.5, place(until) - place(from)))}),
    unseen: (from, until) => make('line', {class: 'unseen', y1: 12, y2: 12,
      x1: percent(place(from)), x2: percent(place(until))}),
    dot: (kind, time) => make('circle', {class: kind, cx: percent(place(time)), cy: 12, r: 5}),
  };
}

function line_of_time(said) {
  const since = said.looking_since_ms;
  const first = Math.min(since, ...messages.list.map((one) => one.received_ms), ...said.runs.map((run) => run.from_ms));
  const draw = pencil(said.now_ms, first);
  const row = (id, name, host, texts, ...marks) => make('li', {id: 'time-' + id},
    make('div', {},
      make('p', {}, make('strong', {}, name), host && make('span', {class: 'quiet'}, ' on ' + host)),
      texts),
    draw.line(...marks));

  // Whom nobody saw come was there from the first message that is kept, or from when somebody looked.
  const visit = (one) => {
    const sent = messages.list.filter(({publisher}) => publisher === one.id).map((message) => message.received_ms);
    const until = one.is_there ? said.now_ms : one.until_ms ?? Math.max(first, ...sent);
    const from = Math.min(until, one.from_ms ?? since, ...sent);
    const when = (one.from_ms ? 'from ' : 'started before ') + clock(from);
    const end = one.is_there ? '' : one.until_ms ? ' until ' + clock(until) : ', ended';
    return row(one.id, one.name, one.host,
      [quiet(one.text, one.state, when + end),
        one.reason ? make('p', {class: 'small'}, one.reason) : '',
        cure(one.cure ?? '')],
      one.from_ms || sent.length ? '' : draw.unseen(first, from),
      one.until_ms ? '' : draw.unseen(until, since),
      draw.stay(from, until),
      sent.map((time) => draw.dot('kept', time)),
      one.sent && one.from_ms ? draw.dot('got', one.from_ms) : '');
  };
  const runs = said.runs.map(({from_ms, until_ms}, i) =>
    draw.stay(from_ms, !said.trouble && i === said.runs.length - 1 ? said.now_ms : until_ms));
  const starts = said.runs.length > 1 ? `started ${said.runs.length} times, last at ` : 'started at ';
  const daemon = row('daemon', 'durabilityd', '', quiet(starts + clock(said.runs.at(-1).from_ms)), runs);

  const group = (title, rows, nobody) =>
    [make('h3', {}, title), make('ul', {}, rows.length ? rows : make('li', {class: 'quiet'}, nobody))];
  const by_arrival = (one, other) => (one.from_ms ?? 0) - (other.from_ms ?? 0);
  return make('section', {id: 'time', class: 'time'},
    make('h2', {}, 'Timeline'),
    group('Publishers', said.publishers.sort(by_arrival).map(visit), 'No publisher.'),
    group('Late readers', said.late_readers.sort(by_arrival).map(visit), 'No late reader yet.'),
    group('Daemon', [daemon]),
    draw.words(),
    quiet('A filled dot is a stored message. An open dot is a late reader that got messages. ' +
      `A dashed line marks unknown times before ${clock(since)}, when durabilityctl web was started.`));
}

// One topic

function facts(group) {
  const fact = (name, ...values) => [make('dt', {}, name), make('dd', {}, ...values)];
  const state = make('span', {class: group.is_trouble ? 'bad' : ''}, group.state_text);
  return make('dl', {},
    fact('Type', group.type),
    group.partitions.length ? fact('Partition', group.partitions.join(', ')) : [],
    fact('Survives', group.survives),
    fact('Kept', group.kept),
    group.withheld ? fact('Withheld', group.withheld) : [],
    group.disk_writes ? fact('Disk writes', group.disk_writes) : [],
    fact('State', state, group.reason && ': ' + group.reason, cure(group.cure)));
}

function topic(said) {
  const event = ({at_ms, name, line}) => make('li', {}, make('time', {class: 'quiet small'}, clock(at_ms)),
    make('p', {}, make('strong', {}, name), ' ', make('code', {}, line.replace(/^event=\S+ /, ''))));
  show(
    make('a', {class: 'back', href: '#/'}, '← All topics'),
    make('h1', {tabindex: -1}, said.name),
    rescues(said.rescues, 'h2'),
    said.groups.map(facts),
    latest_messages(said.publishers),
    versions_section(),
    line_of_time(said),
    said.events.length ? make('section', {id: 'events'},
      make('h2', {}, 'Events'), make('ul', {class: 'events'}, said.events.map(event))) : '');
}

// What is looked at, again and again

const longest_wait = minute;
const topic_path = () => location.hash.startsWith('#/topic/') ? location.hash.slice('#/topic/'.length) : '';
let looks = 0;    // under way
let left = null;  // the topic that was open before, when another address was gone to

async function ask(target) {
  const answer = await fetch(target, {signal: AbortSignal.timeout(longest_wait)}).catch(() => {
    throw new Error('durabilityctl web does not answer. Start it again, and open the address that it prints.');
  });
  if (!answer.ok) throw new Error(await answer.text());
  return answer.json();
}

function report(trouble, daemon) {
  const hidden = trouble ? {} : {hidden: ''};
  patch(document.getElementById('trouble'), make('p', {id: 'trouble', role: 'alert', ...hidden}, trouble));
  patch(document.getElementById('pulse'), make('p', {id: 'pulse', class: trouble ? 'away' : ''}, daemon));
}

function report_daemon({trouble, at_ms, daemon}) {
  if (!trouble) return report('', daemon);
  const old = at_ms ? ` The data shown is from ${clock(at_ms)}.` : '';
  report(`${trouble}.${old} This page resumes when the daemon is back.`, 'offline');
}

async function look() {
  const path = topic_path();
  ++looks;
  try {
    const said = await ask(path ? 'api/topic?' + path : 'api/overview');
    if (path !== topic_path()) return;
    if (path) look_at_messages(path, said).catch((error) => report(error.message, 'offline'));
    if (path) topic(said); else overview(said);
    const site = 'What is kept' + (said.robot && ' on ' + said.robot);
    document.title = (path ? said.name + ' · ' : '') + site;
    patch(document.getElementById('robot'), make('span', {id: 'robot'}, site));
    report_daemon(said);
  } catch (error) {
    report(error.message, 'offline');
  } finally {
    --looks;
  }
  if (left === null) return;
  const opened_from = document.querySelector(`a[href="#/topic/${CSS.escape(left)}"]`);
  (opened_from ?? document.querySelector('h1'))?.focus();
  left = null;
}

addEventListener('hashchange', (event) => {
  left = new URL(event.oldURL).hash.slice('#/topic/'.length);
  scrollTo(0, 0);
  look();
});
addEventListener('keydown', (event) => {
  if (event.key === 'Escape' && topic_path()) location.hash = '#/';
});
setInterval(() => document.hidden || looks || look(), second);
look();
