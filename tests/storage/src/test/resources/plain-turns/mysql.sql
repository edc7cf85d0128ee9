ROLLBACK;
START TRANSACTION;
SELECT IF((SELECT epoch FROM `querator`.`fence` WHERE partition_key = 7 AND incarnation = X'00000000000000000000000000000001' LOCK IN SHARE MODE) = 1 AND @querator_server = ?, 1, (SELECT 1 UNION ALL SELECT 2));
INSERT INTO `querator`.`q_aaaaaaaaaaaah` (position, placed_at, created_at, expire_at, due_at, attempts, max_attempts, source_id, kind, reference, encoding, payload, extra, bytes) VALUES (1099511627777,1774745999999999,1774745999999998,1774749600000000,NULL,3,5,?,?,?,?,?,NULL,96);
COMMIT

ROLLBACK;
START TRANSACTION;
SELECT IF((SELECT epoch FROM `querator`.`fence` WHERE partition_key = 7 AND incarnation = X'00000000000000000000000000000001' LOCK IN SHARE MODE) = 1 AND @querator_server = ?, 1, (SELECT 1 UNION ALL SELECT 2));
INSERT INTO `querator`.`lease` (partition_key, id, client, deadline, first_position, last_position, items, held) VALUES (7,1099511627777,?,1774745999999999,1,1,1,?);
COMMIT

ROLLBACK;
START TRANSACTION;
SELECT IF((SELECT epoch FROM `querator`.`fence` WHERE partition_key = 7 AND incarnation = X'00000000000000000000000000000001' LOCK IN SHARE MODE) = 1 AND @querator_server = ?, 1, (SELECT 1 UNION ALL SELECT 2));
DELETE FROM `querator`.`q_aaaaaaaaaaaah` WHERE position IN (1099511627777) ORDER BY position LIMIT 1;
COMMIT

ROLLBACK;
START TRANSACTION;
SELECT IF((SELECT epoch FROM `querator`.`fence` WHERE partition_key = 7 AND incarnation = X'00000000000000000000000000000001' LOCK IN SHARE MODE) = 1 AND @querator_server = ?, 1, (SELECT 1 UNION ALL SELECT 2));
INSERT INTO `querator`.`q_aaaaaaaaaaaah` (position, placed_at, created_at, expire_at, due_at, attempts, max_attempts, source_id, kind, reference, encoding, payload, extra, bytes) SELECT j.target, j.placed_at, q.created_at, COALESCE(j.expire_at, q.expire_at), j.due_at, j.attempts,
  IF(j.latest IS NULL OR q.extra IS NULL OR JSON_VALID(CONVERT(q.extra USING utf8mb4)) AND (ASCII(q.extra) = ASCII('{')
    OR JSON_TYPE(CONVERT(q.extra USING utf8mb4)) = 'OBJECT'), q.max_attempts, NULL),
  COALESCE(j.source_id COLLATE utf8mb4_bin, q.source_id), q.kind, q.reference,
  q.encoding, q.payload,
  IF(j.latest IS NULL, q.extra, JSON_MERGE_PATCH(j.once, COALESCE(CONVERT(q.extra USING utf8mb4), '{}'), j.latest,
    IF(j.releases = 0, JSON_OBJECT(), JSON_OBJECT('releases', j.releases
      + COALESCE(CAST(JSON_EXTRACT(CONVERT(q.extra USING utf8mb4), '$.releases') AS SIGNED), 0))))), q.bytes
FROM JSON_TABLE(?, '$[*]' COLUMNS (origin BIGINT PATH '$[0]', target BIGINT PATH '$[1]', placed_at BIGINT PATH '$[2]',
  due_at BIGINT PATH '$[3]', attempts INT PATH '$[4]', expire_at BIGINT PATH '$[5]',
  source_id LONGTEXT CHARACTER SET utf8mb4 PATH '$[6]',
  once LONGTEXT CHARACTER SET utf8mb4 PATH '$[7]', latest LONGTEXT CHARACTER SET utf8mb4 PATH '$[8]',
  releases INT PATH '$[9]')) j
STRAIGHT_JOIN `querator`.`q_aaaaaaaaaaaah` q ON q.position = j.origin;
DELETE FROM `querator`.`q_aaaaaaaaaaaah` WHERE position IN (1) ORDER BY position LIMIT 1;
DELETE FROM `querator`.`lease` WHERE partition_key = 7 AND id IN (1) ORDER BY id LIMIT 1;
COMMIT

ROLLBACK;
START TRANSACTION;
SELECT IF((SELECT epoch FROM `querator`.`fence` WHERE partition_key = 7 AND incarnation = X'00000000000000000000000000000001' LOCK IN SHARE MODE) = 1 AND @querator_server = ?, 1, (SELECT 1 UNION ALL SELECT 2));
INSERT INTO `querator`.`q_aaaaaaaaaaaah` (position, placed_at, created_at, expire_at, due_at, attempts, max_attempts, source_id, kind, reference, encoding, payload, extra, bytes) VALUES (-9223370937343148031,1774745999999999,1774745999999998,1774749600000000,1774745999999999,3,5,?,?,?,?,?,NULL,90);
INSERT INTO `querator`.`due` (partition_key, due_at, position) VALUES (7,1774745999999999,-9223370937343148031);
INSERT INTO `querator`.`key` (partition_key, minute, hash, request, first, count) VALUES (7,1,X'1334c917e4cc03fd958f87799a832511',X'5ac70a0443ffb5610f2e60136a27b447',1,1);
COMMIT

ROLLBACK;
START TRANSACTION;
SELECT IF((SELECT epoch FROM `querator`.`fence` WHERE partition_key = 7 AND incarnation = X'00000000000000000000000000000001' LOCK IN SHARE MODE) = 1 AND @querator_server = ?, 1, (SELECT 1 UNION ALL SELECT 2));
INSERT INTO `querator`.`low_water` (partition_key, ready, not_ready, noted_at) VALUES (7,2,-1,TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))) ON DUPLICATE KEY UPDATE noted_at = noted_at;
COMMIT
