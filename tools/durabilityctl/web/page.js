// Lays out what the server says. The page is a function of `state` and of its address, and all of it is made anew
// after each change. Names come from the network: they go in as text, never as markup.
'use strict';

const state = {
  path: null,       // of the topic that the rest is about; empty: all topics
  said: null,       // the answer about the topic, or about all
  content: null,    // the topic's messages and versions
  query: '',        // that `content` answers
  failures: {},     // of the last requests, by kind
};

// "#/?find=map" or "#/topic/0/rt/map?picture=2"
function address() {
  const [place, options] = location.hash.split(/\?(.*)/s);
  return {path: place.startsWith('#/topic/') ? place.slice('#/topic/'.length) : '', options: new URLSearchParams(options)};
}

// An empty value removes the option.
function address_with(name, value) {
  const {path, options} = address();
  if (value === '') options.delete(name); else options.set(name, value);
  return (path ? '#/topic/' + path : '#/') + (String(options) && '?' + options);
}

const drawn = new Set(['svg', 'rect', 'line', 'circle', 'text']);

function make(name, attributes = {}, ...children) {
  const node = drawn.has(name) ? document.createElementNS('http://www.w3.org/2000/svg', name)
                               : document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  for (const child of children.flat(Infinity)) if (child) node.append(child);
  return node;
}

// Makes `old` equal to `wanted`. Nodes stay where they can, and with them focus, selection, scrolling and open details.
function patch(old, wanted) {
  if (old.nodeName !== wanted.nodeName) return old.replaceWith(wanted);
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== wanted.data) old.data = wanted.data;
    return;
  }
  for (const {name} of [...old.attributes]) if (!wanted.hasAttribute(name) && name !== 'open') old.removeAttribute(name);
  for (const {name, value} of wanted.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  if (old.nodeName === 'INPUT' && old.value !== wanted.value) old.value = wanted.value;
  const present = [...old.childNodes], children = [...wanted.childNodes];
  children.forEach((child, i) => present[i] ? patch(present[i], child) : old.append(child));
  present.slice(children.length).forEach((child) => child.remove());
}

function clock(ms) {
  const time = new Date(ms);
  const is_today = time.toDateString() === new Date().toDateString();
  return time[is_today ? 'toLocaleTimeString' : 'toLocaleString']([], {hourCycle: 'h23'});
}

const quiet = (...texts) => make('p', {class: 'quiet small'}, texts.filter((text) => text).join(' · '));
const cure = (text) => text && make('p', {class: 'cure'}, text);
// A long name breaks before a slash.
const breakable = (name) => name.split(/(?=\/)/).map((part, i) => [i > 0 && make('wbr'), part]);
const counted = (count, word) => `${count} ${word}${count === 1 ? '' : 's'}`;
const finder = (label) => make('input',
  {type: 'search', id: 'find', 'aria-label': label, placeholder: label, value: address().options.get('find') ?? ''});

// What has crashed

const most_open_rescues = 4;

function rescues(all, heading) {
  const step = ({purpose, command}) => [make('dt', {}, purpose), make('dd', {}, make('code', {}, command))];
  const rescued = ({name, path, text, steps}) => make('li', {},
    make('p', {}, make('a', {href: '#/topic/' + path}, name), ' ', text), make('dl', {}, steps.map(step)));
  const rescue = (title) => ({headline, topics}, i) => make('div', {},
    make(i ? 'h2' : title, {tabindex: -1}, headline), make('ul', {}, topics.map(rescued)));
  const topics = all.reduce((sum, one) => sum + one.topics.length, 0);
  if (topics <= most_open_rescues) return all.length > 0 && make('section', {id: 'rescues'}, all.map(rescue(heading)));
  const names = all.slice(0, 3).map(({node}) => node).join(', ') + (all.length > 3 ? ` and ${all.length - 3} more` : '');
  return make('section', {id: 'rescues'},
    make(heading, {tabindex: -1}, all.length > 1 ? `${all.length} nodes have ended: ${names}.` : all[0].headline),
    make('details', {}, make('summary', {}, `What is stored of ${counted(topics, 'topic')}, and how to save or drop it`),
      all.map(rescue('h2'))));
}

// All topics

function topic_row(topic) {
  const cell = (...children) => make('td', {role: 'cell'}, ...children);
  const number = (label, text) => make('td', {role: 'cell', class: 'number', 'data-label': label}, String(text));
  return make('tr', {role: 'row'},
    cell(make('a', {href: '#/topic/' + topic.path}, breakable(topic.name))),
    cell(make('span', {class: 'survives ' + topic.survives}, topic.survives === '-' ? 'nothing' : topic.survives)),
    number('Kept', topic.kept),
    number('Size', topic.size),
    number('Publishers', topic.publishers),
    number('Late readers', topic.late_readers),
    cell(make('span', {class: topic.is_trouble ? 'bad' : 'quiet'}, topic.state, topic.unpublished && ` (${topic.unpublished})`)));
}

// Topics in trouble come first.
function topic_table(all) {
  const title = (text, kind = '') => make('th', {scope: 'col', role: 'columnheader', class: kind}, text);
  const titles = [title('Topic'), title('Survives'), title('Kept', 'number'), title('Size', 'number'),
    title('Publishers', 'number'), title('Late readers', 'number'), title('State')];
  const wanted = (address().options.get('find') ?? '').trim().toLowerCase();
  const topics = all.filter(({name}) => name.toLowerCase().includes(wanted)).sort((a, b) => b.is_trouble - a.is_trouble);
  return [
    make('div', {}, (all.length > 10 || wanted) && finder('Find a topic')),
    topics.length ? make('table', {role: 'table', id: 'topics'},
      make('thead', {role: 'rowgroup'}, make('tr', {role: 'row'}, titles)),
      make('tbody', {role: 'rowgroup'}, topics.map(topic_row))) : wanted && quiet('No topic has that name.')];
}

function concerns(all) {
  const most = 5;
  const concern = ({about, text, cure: what}) =>
    make('li', {}, make('p', {}, about && make('strong', {}, about + ': '), text), cure(what));
  return all.length > 0 && make('section', {class: 'concerns', id: 'concerns'},
    make('h2', {}, 'Needs attention'), make('ul', {}, all.slice(0, most).map(concern)),
    all.length > most && make('details', {},
      make('summary', {}, `${all.length - most} more`), make('ul', {}, all.slice(most).map(concern))));
}

const overview = (said) => [
  concerns(said.concerns),
  rescues(said.rescues, 'h1'),
  make(said.rescues.length ? 'h2' : 'h1', {'aria-live': 'polite', tabindex: -1}, said.headline),
  topic_table(said.topics),
  said.notes.map((note) => quiet(note))];

// Pictures of maps

const images = new WeakMap();

// Occupied cells dark, free ones white, unknown ones clear; the first row of the message is the lowest.
function image_of(grid) {
  if (images.has(grid)) return images.get(grid);
  const {width, height, cells} = grid;
  const canvas = make('canvas', {width, height});
  const context = canvas.getContext('2d');
  const pixels = context.createImageData(width, height);
  for (let i = 0; i < cells.length; ++i) {
    if (cells[i] === ' ') continue;
    const at = 4 * ((height - 1 - Math.floor(i / width)) * width + i % width);
    pixels.data.fill(255 - 25 * Number(cells[i]), at, at + 3);
    pixels.data[at + 3] = 255;
  }
  context.putImageData(pixels, 0, 0);
  images.set(grid, canvas.toDataURL());
  return images.get(grid);
}

const side_of = (grid) => grid ? Math.max(grid.width, grid.height) : 0;

const drawing = (grid, scale) => make('img', {class: scale >= 2 ? 'map coarse' : 'map', alt: 'The map, as a picture',
  width: Math.round(grid.width * scale), height: Math.round(grid.height * scale), src: image_of(grid)});

const enlarger = (version, child) => make('a', {href: address_with('picture', version), title: 'Enlarge'}, child);

function large_picture(content) {
  const version = address().options.get('picture');
  if (version === null) return '';
  const grid = content?.picture;
  return make('section', {id: 'picture'},
    make('h2', {}, version === '0' ? 'The current map ' : `Version ${version} `,
      make('a', {class: 'small', href: address_with('picture', '')}, 'Close')),
    grid ? make('div', {tabindex: 0}, drawing(grid, Math.max(1, 960 / side_of(grid))))
      : quiet(state.query === content_query() ? 'There is no such map.' : 'Drawing…'));
}

// The messages of a topic

// Names of members stand out.
function yaml(text) {
  const parts = text.split(/^((?:[ ]|- )*\w+:(?= |$))/m);
  return make('pre', {tabindex: 0}, parts.map((part, i) => i % 2 ? make('span', {class: 'key'}, part) : part));
}

function message(one, publishers, is_newest) {
  const from = publishers.find(({id}) => id === one.publisher)?.name ?? one.publisher;
  const picture = one.grid && drawing(one.grid, 416 / side_of(one.grid));
  return make('li', {class: 'message'},
    quiet(`${from} at ${clock(one.received_ms)}, ${one.size}`),
    one.problem ? make('p', {}, 'The message cannot be decoded: ' + one.problem) : yaml(one.text),
    picture && (is_newest ? enlarger(0, picture) : picture));
}

function latest_messages(content, publishers) {
  if (!content) return '';
  const {messages, older, problem} = content;
  const wanted = address().options.get('find');
  const more = 100;
  return make('section', {id: 'latest'},
    make('h2', {}, 'Latest messages'),
    make('div', {}, (wanted || older + messages.length > 1) && finder('Find a key or a value')),
    make('ul', {id: 'messages'}, messages.map((one, i) => message(one, publishers, i === 0))),
    (problem || messages.length === 0) && quiet(problem || (wanted ? 'No message has that text.' : 'No message is stored.')),
    older > 0 && make('p', {class: 'quiet small'}, `and ${older} older `,
      content.has_more && make('a', {href: address_with('count', messages.length + more)}, 'Show more')));
}

// The versions of a topic, side by side

function version_card(one, scale) {
  return make('li', {},
    make('p', {}, make('strong', {}, one.name), one.marks && make('span', {class: 'quiet small'}, ' ' + one.marks)),
    one.grid ? enlarger(one.number, drawing(one.grid, scale)) : one.is_undrawn && enlarger(one.number, 'Show the map'),
    one.measures && make('p', {class: 'small'}, one.measures),
    quiet(one.source, one.written_ms && clock(one.written_ms), one.size),
    one.keep && make('p', {class: 'small'}, 'To save it: ', make('code', {}, one.keep)),
    one.command && make('p', {class: 'small'}, one.keep ? 'Then, to restore it: ' : 'To restore it: ',
      make('code', {}, one.command)));
}

// The pictures have one scale.
function versions_section(versions) {
  const scale = 168 / Math.max(...versions.map(({grid}) => side_of(grid)));
  return versions.length > 0 && make('section', {id: 'earlier'},
    make('h2', {}, 'Versions'), make('ul', {id: 'versions'}, versions.map((one) => version_card(one, scale))));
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

function line_of_time(said, messages) {
  const since = said.looking_since_ms;
  const first = Math.min(since, ...messages.map((one) => one.received_ms), ...said.runs.map((run) => run.from_ms));
  const draw = pencil(said.now_ms, first);
  const row = (name, host, texts, ...marks) => make('li', {},
    make('div', {},
      make('p', {}, make('strong', {}, breakable(name)), host && make('span', {class: 'quiet'}, ' on ' + host)),
      texts),
    draw.line(...marks));

  // Whom nobody saw come was there from the first message that is kept, or from when somebody looked.
  const visit = (one) => {
    const sent = messages.filter(({publisher}) => publisher === one.id).map(({received_ms}) => received_ms);
    const until = one.is_there ? said.now_ms : one.until_ms ?? Math.max(first, ...sent);
    const from = Math.min(until, one.from_ms ?? since, ...sent);
    const when = (one.from_ms ? 'from ' : 'started before ') + clock(from);
    const end = one.is_there ? '' : one.until_ms ? ' until ' + clock(until) : ', ended';
    return row(one.name, one.host,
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
  const daemon = row('durabilityd', '', quiet(starts + clock(said.runs.at(-1).from_ms)), runs);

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
  const condition = make('span', {class: group.is_trouble ? 'bad' : ''}, group.state_text);
  return make('dl', {},
    fact('Type', group.type),
    group.partitions.length > 0 && fact('Partition', group.partitions.join(', ')),
    fact('Survives', group.survives),
    fact('Kept', group.kept),
    group.withheld && fact('Withheld', group.withheld),
    group.disk_writes && fact('Disk writes', group.disk_writes),
    fact('State', condition, group.reason && ': ' + group.reason, cure(group.cure)));
}

function topic(said, content) {
  const event = ({at_ms, name, line}) => make('li', {}, make('time', {class: 'quiet small'}, clock(at_ms)),
    make('p', {}, make('strong', {}, name), ' ', make('code', {}, line.replace(/^event=\S+ /, ''))));
  return [
    [make('a', {class: 'back', href: '#/'}, '← All topics'), make('h1', {tabindex: -1}, breakable(said.name))],
    large_picture(content),
    rescues(said.rescues, 'h2'),
    said.groups.length ? said.groups.map(facts) : !said.trouble && quiet('The daemon knows no such topic now.'),
    latest_messages(content, said.publishers),
    versions_section(content?.versions ?? []),
    said.runs.length > 0 && line_of_time(said, content?.messages ?? []),
    said.events.length > 0 && make('section', {id: 'events'},
      make('h2', {}, 'Events'), make('ul', {class: 'events'}, said.events.map(event)))];
}

// The whole page

function trouble_text() {
  const failure = Object.values(state.failures).find((text) => text);
  if (failure || !state.said?.trouble) return failure ?? '';
  const {trouble, at_ms} = state.said;
  return `${trouble}.${at_ms ? ` The data shown is from ${clock(at_ms)}.` : ''} This page keeps trying.`;
}

function render() {
  const {path, said, content} = state;
  const show = (name, attributes, ...children) =>
    patch(document.getElementById(attributes.id), make(name, attributes, ...children));
  const trouble = trouble_text();
  const site = 'What is kept' + (said?.robot ? ' on ' + said.robot : '');
  document.title = (path && said ? said.name + ' · ' : '') + site;
  show('span', {id: 'robot'}, site);
  show('p', {id: 'pulse', class: trouble ? 'away' : ''}, trouble ? 'not up to date' : said?.daemon);
  show('p', {id: 'trouble', role: 'alert', ...(trouble ? {} : {hidden: ''})}, trouble);
  // Each part has its place, so that one which appears does not move the focus out of another.
  const parts = said ? (path ? topic(said, content) : overview(said)) : [];
  show('main', {id: 'view'}, parts.map((part) => make('div', {}, part)));
}

// Asking the server

// Null after a failure, or if another topic is open by then.
async function ask(kind, target, patience) {
  const {path} = state;
  let json = null, failure = '';
  try {
    const answer = await fetch(target, {signal: AbortSignal.timeout(patience)});
    if (answer.ok) json = await answer.json(); else failure = await answer.text();
  } catch {
    failure = 'durabilityctl web does not answer. If you start it again, open the address that it prints.';
  }
  if (path !== state.path) return null;
  state.failures[kind] = failure;
  return json;
}

function content_query() {
  const {path, options} = address();
  return [path, ...['find', 'count', 'picture'].filter((name) => options.has(name))
    .map((name) => name + '=' + encodeURIComponent(options.get(name).trim()))].join('&');
}

let left = null;  // the topic that was open before, until the focus is placed

async function ask_status() {
  const said = await ask('status', state.path ? 'api/topic?' + state.path : 'api/overview', 10 * second);
  state.said = said ?? state.said;
  render();
  if (!said || left === null) return;
  (document.querySelector(`a[href="#/topic/${CSS.escape(left)}"]`) ?? document.querySelector('h1'))?.focus();
  left = null;
}

// The server reads the topic only if the stamp of the last answer no longer holds.
async function ask_content() {
  if (!state.path) return;
  const query = content_query();
  const stamp = query === state.query ? state.content.stamp : '';
  const content = await ask('content', `api/messages?${query}&stamp=${stamp}`, 10 * minute);
  if (content?.messages) Object.assign(state, {content, query});
  render();
}

// Calls `work` once a second, and less often if it takes long. Returns a function that has it called at once.
function repeat(work) {
  let timer = 0, is_busy = false, is_wanted = false;
  async function run() {
    clearTimeout(timer);
    is_wanted = is_busy;
    if (is_busy) return;
    is_busy = true;
    const begun = performance.now();
    try {
      if (!document.hidden) await work();
    } finally {
      is_busy = false;
      timer = setTimeout(run, is_wanted ? 0 : Math.min(10 * second, Math.max(second, 5 * (performance.now() - begun))));
    }
  }
  return run;
}

const refreshers = [repeat(ask_status), repeat(ask_content)];

function follow_address() {
  const {path} = address();
  if (path !== state.path) {
    left = state.path;
    Object.assign(state, {path, said: null, content: null, query: '', failures: {}});
    scrollTo(0, 0);
  }
  render();
  refreshers.forEach((refresh) => refresh());
}

addEventListener('hashchange', () => {
  follow_address();
  document.getElementById('picture')?.scrollIntoView();
});
addEventListener('input', (event) => {
  history.replaceState(null, '', address_with('find', event.target.value));
  follow_address();
});
addEventListener('keydown', (event) => {
  if (event.key !== 'Escape' || !state.path || event.target.value) return;
  location.hash = address().options.has('picture') ? address_with('picture', '') : '#/';
});
document.addEventListener('visibilitychange', follow_address);
follow_address();
