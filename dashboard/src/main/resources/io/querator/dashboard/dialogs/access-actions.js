// @ts-check
// Makes and deletes keys, users and roles, each as a question.
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { ask, callOrForce, field, given, keep, text, tick } from './dialog.js';
import { deadQueueOffer } from './dead-queue-offer.js';
import { copyButton } from '../shared/widgets.js';
import { SYSTEM, me } from '../data/permissions.js';
import { go, link } from '../frame/router.js';

/** @typedef {import('../types.js').User} User */
/** @typedef {import('../types.js').Role} Role */

/** @type {[string, string, string[]][]} name, for people, permissions */
const USES = [
  ['produce', 'producing items', ['queue.produce']],
  ['consume', 'consuming items', ['queue.lease', 'queue.complete', 'queue.retry']],
  ['look', 'viewing queues and the cluster', ['queue.stats', 'queue.list', 'system.health']],
  ['all', 'everything', ['*']],
];

/** @param {User[]} users @param {string[]} namespaces */
export function newKey(users, namespaces) {
  const values = { name: '', use: 'produce', queues: '', scope: '', expires_in: '' };
  const request = () => {
    const permissions = USES.find(([name]) => name === values.use)?.[2];
    const queues = values.queues.split(/[\s,]+/).filter(Boolean);
    return {
      ...given({ name: values.name, expires_in: values.expires_in }, { names: ['name'], durations: ['expires_in'] }),
      ...(permissions ? { permissions } : { user_id: values.use }),
      ...(queues.length > 0 ? { queues } : {}),
      ...(values.scope ? { namespace_scope: values.scope } : {}),
    };
  };
  const offer = deadQueueOffer(values);
  ask({
    title: 'New key',
    body: () => html`
      ${field('name', 'Name', text(values, 'name', { required: true, placeholder: 'shop' }), 'the program or person that will use the key')}
      ${field('use', 'For', html`<select id="use" .value=${values.use} @change=${keep(values, 'use')}>
        ${USES.map(([name, label]) => html`<option value=${name}>${label}</option>`)}
        ${users.map(user => html`<option value=${user.id}>what ${user.username} may do</option>`)}</select>`)}
      ${namespaces.length > 0
        ? field('scope', 'Namespace', html`<select id="scope" @change=${keep(values, 'scope')}><option value="">all</option>${namespaces.map(name => html`<option value=${name}>${name}</option>`)}</select>`)
        : nothing}
      ${field('queues', 'Queues', html`${text(values, 'queues', { placeholder: 'all' })}${offer()}`, 'such as orders-*, where * matches any text')}
      ${field('expires_in', 'Expires in', text(values, 'expires_in', { placeholder: 'never' }), 'such as 90 d')}`,
    button: () => 'Create',
    request: () => ['apikeys.create', request()],
    run: async () => shown((await call('apikeys.create', request())).key),
  });
}

/** The only sight of a key. @param {string} key @returns {import('./dialog.js').Question} */
const shown = key => ({
  title: 'Copy the key now',
  body: () => html`<p class="all">The key is not stored and will not be shown again.</p><pre class="all">${key}</pre><div class="all">${copyButton(key)}</div>`,
  button: () => 'Done',
  plain: true,
  run: async () => '',
});

export function newUser() {
  const values = { username: '', email: '' };
  ask({
    title: 'New user',
    body: () => html`${field('username', 'Name', text(values, 'username', { required: true }))} ${field('email', 'E-mail', text(values, 'email'))}`,
    button: () => 'Create',
    request: () => ['users.create', values],
    run: async () => {
      await call('users.create', values);
      return `${values.username} was created, and has no permissions until it gets a role`;
    },
  });
}

export function newNamespace() {
  const values = { name: '' };
  ask({
    title: 'New namespace',
    body: () => field('name', 'Name', text(values, 'name', { required: true }), 'groups the queues, roles and keys of one team'),
    button: () => 'Create',
    request: () => ['namespaces.create', values],
    run: async () => {
      await call('namespaces.create', values);
      go(link(['access'], { namespace: values.name }));
      return `${values.name} was created`;
    },
  });
}

/** @param {string} namespace */
export function newRole(namespace) {
  const values = { name: '', permissions: '' };
  const request = () => ({ namespace, name: values.name, permissions: values.permissions.split(/[\s,]+/).filter(Boolean) });
  ask({
    title: 'New role',
    body: () => html`${field('name', 'Name', text(values, 'name', { required: true }))}
      ${field('permissions', 'Permissions', text(values, 'permissions', { required: true, placeholder: 'queue.stats, queue.produce' }), 'the full name of each permission')}`,
    button: () => 'Create',
    request: () => ['roles.create', request()],
    run: async () => {
      await call('roles.create', request());
      return `${values.name} was created`;
    },
  });
}

/** @param {User} user @param {Role[]} roles @param {string[]} own names of those that the user has @param {string} namespace */
export function bind(user, roles, own, namespace) {
  const values = Object.fromEntries(roles.map(role => [role.name, own.includes(role.name)]));
  const stored = { ...values };
  const changes = () => roles.map(role => role.name).filter(name => values[name] !== stored[name]);
  /** @param {string} name @returns {[string, object]} */
  const request = name => [values[name] ? 'rolebindings.create' : 'rolebindings.delete', { namespace, role_name: name, user_id: user.id }];
  /** Grants roles before it revokes any, so that the user is never left without. @returns {string | Promise<string | import('./dialog.js').Question>} */
  function save() {
    const name = changes().find(one => values[one]) ?? changes()[0];
    if (name === undefined) {
      return `The roles of ${user.username} were saved`;
    }
    return callOrForce(...request(name), 'Revoke', () => {
      stored[name] = values[name];
      return save();
    });
  }
  ask({
    title: `Roles of ${user.username} in ${namespace === SYSTEM ? 'all namespaces' : namespace}`,
    body: () => html`${roles.map(role => tick(values, role.name, role.name))}`,
    button: () => 'Save',
    ready: () => changes().length > 0,
    request: () => request(changes()[0] ?? roles[0]?.name),
    run: async () => save(),
  });
}

/** @param {string} name of the call @param {{id?: string, namespace?: string, name?: string}} request @param {string} what @param {string} after what follows from it */
export const removal = (name, request, what, after) =>
  ask({
    title: `Delete ${what}?`,
    body: () => html`<p class="all">${after}</p>${request.id && request.id === me().key_id ? html`<p class="all"><b class="warn">You are signed in with this key.</b></p>` : nothing}`,
    button: () => 'Delete',
    harm: true,
    request: () => [name, request],
    run: () => callOrForce(name, request, 'Delete', () => `Deleted ${what}`),
  });
