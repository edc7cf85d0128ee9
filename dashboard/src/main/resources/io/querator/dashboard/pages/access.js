// @ts-check
// Who may do what?
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { bind, newKey, newNamespace, newRole, newUser, removal } from '../dialogs/access-actions.js';
import { count, moment, number } from '../shared/format.js';
import { time } from '../shared/widgets.js';
import { SYSTEM, may, me } from '../data/permissions.js';
import { go, link } from '../frame/router.js';

/** @typedef {import('../types.js').APIKeyMetadata} ApiKey */
/** @typedef {import('../types.js').User} User */
/** @typedef {import('../types.js').Role} Role */
/** @typedef {import('../types.js').RoleBinding} RoleBinding */
/** @typedef {{keys: ApiKey[], users: User[], roles: Role[], bindings: RoleBinding[], namespace: string, namespaces: string[]}} Seen roles and bindings are those of `namespace` */

/** @param {string} name @param {string} label @param {() => void} act @param {string} [namespace] */
const offer = (name, label, act, namespace) => (may(name, { namespace }) ? html`<button class="plain" @click=${act}>${label}</button>` : nothing);

/** @param {string} id @param {string} title @param {import('../shared/widgets.js').Content} action @param {import('../shared/widgets.js').Content} body */
const part = (id, title, action, body) => html`<section class="part" aria-labelledby=${id}><header><h2 id=${id}>${title}</h2><span>${action}</span></header>${body}</section>`;

/** @param {string[]} [permissions] */
const words = (permissions = []) => (permissions.includes('*') ? 'everything' : permissions.join(', '));

/** @param {ApiKey} one @param {User[]} users */
function allowed(one, users) {
  const user = users.find(({ id }) => id === one.user_id)?.username ?? one.user_id;
  return html`${user ? html`what <b><bdi>${user}</bdi></b> may${one.permissions?.length ? ' of ' : ''}` : nothing}${words(one.permissions)}
    ${one.queues?.length && !one.queues.includes('*') ? html`on <bdi>${one.queues.join(', ')}</bdi>` : nothing}
    ${one.namespace_scope ? html`in <bdi>${one.namespace_scope}</bdi>` : nothing}`;
}

/** @param {Seen} seen */
const keys = ({ keys: all, users }) =>
  all.length === 0
    ? html`<p class="soft">There are no keys yet. A program sends its key with each call: <code>Authorization: Bearer …</code></p>`
    : html`<table class="fold"><thead><tr><th class="w10">Name</th><th class="w8">Prefix</th><th>Allows</th><th class="n w6">Last used</th><th class="n w6">Expires</th><th class="n w4"><span class="hidden">Action</span></th></tr></thead>
      <tbody>${all.map(
        one => html`<tr>
          <td class="half"><b><bdi>${one.name || 'no name'}</bdi></b>${one.id === me().key_id ? html` <small>yours</small>` : nothing}</td>
          <td class="half mono">${one.prefix}…</td>
          <td class="row">${allowed(one, users)}</td>
          <td class="n" data-l="Last used">${moment(one.last_used_at) ? time(moment(one.last_used_at)) : html`<span class="zero">never</span>`}</td>
          <td class="n" data-l="Expires">${moment(one.expires_at) ? time(moment(one.expires_at)) : html`<span class="zero">never</span>`}</td>
          <td class="n">${offer('apikeys.delete', 'Delete…', () => removal('apikeys.delete', { id: one.id }, `the key ${one.name || one.prefix}`, 'The key stops working, so programs that use it are refused.'))}</td>
        </tr>`,
      )}</tbody></table>`;

/** @param {Seen} seen */
const users = ({ users: all, roles, bindings, keys: every, namespace }) => html`<table class="fold">
  <thead><tr><th class="w10">Name</th><th>Roles in ${namespace === SYSTEM ? 'all namespaces' : namespace}</th><th class="n w3">Keys</th><th class="n w8"><span class="hidden">Action</span></th></tr></thead>
  <tbody>${all.map(user => {
    const own = bindings.filter(one => one.user_id === user.id).map(one => roles.find(role => role.id === one.role_id)?.name ?? one.role_id);
    return html`<tr>
      <td class="half"><b><bdi>${user.username}</bdi></b> <small>${user.email}</small></td>
      <td class="half">${own.length > 0 ? own.join(', ') : html`<span class="zero">none</span>`}</td>
      <td class="n" data-l="Keys">${every.filter(one => one.user_id === user.id).length}</td>
      <td class="n">${offer('rolebindings.create', 'Roles…', () => bind(user, roles, own, namespace), namespace)}
        ${user.username === 'anonymous' ? nothing : offer('users.delete', 'Delete…', () => removal('users.delete', { id: user.id }, user.username, 'The keys of this user stop working.'))}</td>
    </tr>`;
  })}</tbody></table>`;

/** @param {Seen} seen */
const roles = ({ roles: all }) => html`<table class="fold">
  <thead><tr><th class="w10">Name</th><th>Permissions</th><th class="n w4"><span class="hidden">Action</span></th></tr></thead>
  <tbody>${all.map(
    role => html`<tr><td class="row"><b><bdi>${role.name}</bdi></b></td><td class="row">${words(role.name === 'Admin' ? ['*'] : role.permissions)}</td>
      <td class="n">${moment(role.created_at) ? offer('roles.delete', 'Delete…', () => removal('roles.delete', { namespace: role.namespace, name: role.name }, `the role ${role.name}`, 'A role can be deleted only if no user has it.'), role.namespace) : html`<span class="zero">standard</span>`}</td></tr>`,
  )}</tbody></table>`;

/** @param {Seen} seen */
const choice = ({ namespace, namespaces }) => html`<select aria-label="Scope of roles" @change=${(/** @type {Event} */ event) => go(link(['access'], { namespace: /** @type {HTMLSelectElement} */ (event.target).value }))}>
  <option value="">Roles in all namespaces</option>${namespaces.map(name => html`<option value=${name} ?selected=${name === namespace}>Roles in ${name}</option>`)}</select>`;

/** @param {Seen} seen */
function head(seen) {
  const open = me().mode === 'open';
  return html`<div class="head"><div>
    <h1>${open ? 'Everybody may do everything' : `${count(seen.keys.length, 'key')} and ${count(seen.users.length, 'user')}`}</h1>
    <p>${open ? html`Nodes accept API keys but do not require them yet. Give a key to each program, then set <code>access.mode: keys</code>.` : 'A key is all that a program needs. Users and roles are for when many people share a cluster.'}</p></div>
    <div class="buttons">${seen.namespaces.length > 0 ? choice(seen) : nothing}
      ${may('namespaces.create') ? html`<button class="button" @click=${newNamespace}>New namespace…</button>` : nothing}</div></div>`;
}

const LISTED = 1000;
/** No cluster has more. */
const LISTED_MAX = 100_000;

/** @param {Seen} seen */
const rest = seen =>
  [seen.keys, seen.users, seen.roles, seen.bindings].some(list => list.length >= LISTED)
    ? html`<p class="foot"><span>Each list shows at most ${number(LISTED)} entries. <a href=${link(['access'], { namespace: seen.namespace, all: 1 })}>Show all</a></span></p>`
    : nothing;

/** @param {import('../frame/router.js').Route} route @returns {import('../app.js').PageBody<Seen>} */
export const access = ({ query }) => ({
  load: async signal => {
    const namespace = query.get('namespace') ?? SYSTEM;
    const { namespaces = [], ...lists } = await call('access.overview', { namespace, limit: query.has('all') ? LISTED_MAX : LISTED }, signal);
    const names = /** @type {{name: string}[]} */ (namespaces).map(one => one.name).filter(name => name !== SYSTEM);
    return { keys: [], users: [], roles: [], bindings: [], ...lists, namespace, namespaces: names };
  },
  view: seen => html`${head(seen)}${query.has('all') ? nothing : rest(seen)}
    ${part('keys', 'Keys', offer('apikeys.create', 'New key…', () => newKey(seen.users, seen.namespaces)), keys(seen))}
    ${may('users.list') ? part('users', 'Users', offer('users.create', 'New user…', newUser), users(seen)) : nothing}
    ${may('roles.list', seen) ? part('roles', 'Roles', offer('roles.create', 'New role…', () => newRole(seen.namespace), seen.namespace), roles(seen)) : nothing}`,
});
