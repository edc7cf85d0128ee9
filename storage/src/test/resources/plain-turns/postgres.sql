WITH f AS MATERIALIZED (SELECT 1 FROM querator.fence WHERE partition = ? AND epoch = ? AND incarnation = ? FOR SHARE), i AS (INSERT INTO querator.q_aaaaaaaaaaaah (position, placed_at, created_at, expire_at, due_at, attempts, max_attempts, source_id, kind, reference, encoding, payload, extra) SELECT unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?) FROM f RETURNING 1) SELECT (SELECT count(*) FROM f), 0

WITH f AS MATERIALIZED (SELECT 1 FROM querator.fence WHERE partition = ? AND epoch = ? AND incarnation = ? FOR SHARE), l AS (INSERT INTO querator.lease (partition, id, client, deadline, first_position, last_position, items, held) SELECT ?, unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?) FROM f RETURNING 1) SELECT (SELECT count(*) FROM f), 0

WITH f AS MATERIALIZED (SELECT 1 FROM querator.fence WHERE partition = ? AND epoch = ? AND incarnation = ? FOR SHARE), d AS (DELETE FROM querator.q_aaaaaaaaaaaah USING f WHERE position = ANY (?) RETURNING 1) SELECT (SELECT count(*) FROM f), 0 + (SELECT count(*) FROM d)

WITH f AS MATERIALIZED (SELECT 1 FROM querator.fence WHERE partition = ? AND epoch = ? AND incarnation = ? FOR SHARE), m AS (DELETE FROM querator.q_aaaaaaaaaaaah q USING f WHERE position = ANY (?) RETURNING q.*), r AS (INSERT INTO querator.q_aaaaaaaaaaaah (position, placed_at, created_at, expire_at, due_at, attempts, max_attempts, source_id, kind, reference, encoding, payload, extra) SELECT t.position, t.placed_at, m.created_at, coalesce(t.expire_at, m.expire_at), t.due_at, t.attempts,
  m.max_attempts, coalesce(t.source_id, m.source_id), m.kind, m.reference, m.encoding, m.payload,
  CASE WHEN t.latest IS NULL THEN m.extra ELSE convert_to(
    (t.once::jsonb || coalesce(convert_from(m.extra, 'UTF8'), '{}')::jsonb || t.latest::jsonb
      || CASE t.releases WHEN 0 THEN '{}' ELSE jsonb_build_object('releases',
        t.releases + coalesce((convert_from(m.extra, 'UTF8')::jsonb ->> 'releases')::integer, 0)) END
    )::text, 'UTF8') END
FROM f, m JOIN unnest(?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
  AS t (source, position, placed_at, due_at, attempts, source_id, expire_at, once, latest, releases)
  ON t.source = m.position RETURNING 1), e AS (DELETE FROM querator.lease USING f WHERE partition = ? AND id = ANY (?) RETURNING 1) SELECT (SELECT count(*) FROM f), 0 + (SELECT count(*) FROM m)

WITH f AS MATERIALIZED (SELECT 1 FROM querator.fence WHERE partition = ? AND epoch = ? AND incarnation = ? FOR SHARE), i AS (INSERT INTO querator.q_aaaaaaaaaaaah (position, placed_at, created_at, expire_at, due_at, attempts, max_attempts, source_id, kind, reference, encoding, payload, extra) SELECT unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?), unnest(?) FROM f RETURNING 1), k AS (INSERT INTO querator.key (partition, minute, hash, request, first, count) SELECT ?, unnest(?), unnest(?), unnest(?), unnest(?), unnest(?) FROM f RETURNING 1), g AS (DELETE FROM querator.key USING f WHERE partition = ? AND minute = ? AND hash = ANY (?) RETURNING 1), w AS (INSERT INTO querator.low_water (partition, ready, not_ready) SELECT ?, unnest(?), unnest(?) FROM f RETURNING 1) SELECT (SELECT count(*) FROM f), 0

WITH f AS MATERIALIZED (SELECT 1 FROM querator.fence WHERE partition = ? AND epoch = ? AND incarnation = ? FOR SHARE), k AS (INSERT INTO querator.key (partition, minute, hash, request, first, count) SELECT ?, unnest(?), unnest(?), unnest(?), unnest(?), unnest(?) FROM f RETURNING 1), g AS (DELETE FROM querator.key USING f WHERE partition = ? AND minute = ? AND hash = ANY (?) RETURNING 1), w AS (INSERT INTO querator.low_water (partition, ready, not_ready) SELECT ?, unnest(?), unnest(?) FROM f RETURNING 1) SELECT (SELECT count(*) FROM f), 0
