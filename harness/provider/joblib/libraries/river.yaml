# Checked against River 0.51: riverdriver/riverpgxv5/internal/dbsqlc. A found name is its schema.
# Not for its SQLite driver.
name: River
store: postgres
find: |
  SELECT n.nspname FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid JOIN pg_attribute a ON a.attrelid = c.oid
  WHERE quote_ident(n.nspname) = n.nspname AND c.relname IN ('river_job', 'river_leader')
    AND c.relname || '.' || a.attname IN ('river_job.state', 'river_job.attempt', 'river_job.max_attempts', 'river_job.queue',
      'river_job.scheduled_at', 'river_job.finalized_at', 'river_leader.leader_id')
  GROUP BY 1 HAVING count(*) = 7
records:
  - {name: '({{found}}\.)?river_job', with: [state, attempt, max_attempts, queue, scheduled_at, finalized_at]}
  - {name: '({{found}}\.)?river_leader', with: [leader_id, elected_at, expires_at]}
  - {name: '({{found}}\.)?river_(queue|client)', with: [metadata, paused_at, updated_at]}
  - {name: '({{found}}\.)?river_notification', with: [topic, payload]}
  - {name: 'NOTIFY {{found}}\.river_(insert|control|leadership)', with: [queue|action]}
# A client notifies the workers only now and then, so that statement is no step of a request.
steps: >-
  ^-- name: (JobGetAvailable|JobGetStuck|JobSetStateIfRunningMany|JobSchedule|JobRescueMany|JobDeleteBefore|Leader\w+|Queue\w+|Notification\w+|PGNotifyMany)\b|^(UN)?LISTEN "{{found}}\.river_
count: |
  SELECT queue,
    count(*) FILTER (WHERE state IN ('available', 'retryable') OR state = 'scheduled' AND scheduled_at < now() + interval '1 minute'),
    count(*) FILTER (WHERE state = 'running'),
    count(*) FILTER (WHERE state IN ('discarded', 'cancelled')),
    count(*) FILTER (WHERE state = 'scheduled' AND scheduled_at >= now() + interval '1 minute')
  FROM {{found}}.river_job GROUP BY queue
hurry: |
  WITH due AS (
    UPDATE {{found}}.river_job SET state = 'available', scheduled_at = now() WHERE id IN (
      SELECT id FROM {{found}}.river_job
      WHERE state = 'retryable' OR state = 'available' AND scheduled_at > now()
        OR state = 'scheduled' AND scheduled_at < now() + interval '1 minute'
      FOR UPDATE SKIP LOCKED)
    RETURNING queue)
  SELECT pg_notify('{{found}}.river_insert', json_build_object('queue', queue)::text) FROM due
# As the rescuer does: a job without another attempt is discarded. River itself first waits for the time-out of the job,
# which cancels its context: internal/maintenance/job_rescuer.go.
release: |
  WITH rescued AS (
    UPDATE {{found}}.river_job SET scheduled_at = now(),
      state = (CASE WHEN attempt < max_attempts THEN 'available' ELSE 'discarded' END)::{{found}}.river_job_state,
      finalized_at = CASE WHEN attempt >= max_attempts THEN now() END
    WHERE id IN (SELECT id FROM {{found}}.river_job WHERE state = 'running' FOR UPDATE SKIP LOCKED)
    RETURNING queue)
  SELECT pg_notify('{{found}}.river_insert', json_build_object('queue', queue)::text) FROM rescued
# The leader was a process of the developer.
clear: |
  DELETE FROM {{found}}.river_leader;
  DELETE FROM {{found}}.river_job WHERE state <> 'completed' RETURNING 1
postpone: |
  DELETE FROM {{found}}.river_leader;
  UPDATE {{found}}.river_job SET state = 'scheduled', scheduled_at = greatest(scheduled_at, now() + interval '1 day')
  WHERE state IN ('available', 'retryable', 'scheduled')
