# Checked against pg-boss 10.4 and 12.40: plans.js. A found name is its schema.
# Not for 9, whose columns have no underscores.
name: pg-boss
store: postgres
find: |
  SELECT n.nspname FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid JOIN pg_attribute a ON a.attrelid = c.oid
  WHERE quote_ident(n.nspname) = n.nspname AND c.relname IN ('job', 'version', 'subscription', 'schedule')
    AND c.relname || '.' || a.attname IN ('job.state', 'job.retry_limit', 'job.retry_count', 'job.start_after',
      'job.singleton_key', 'job.keep_until', 'version.cron_on', 'subscription.event', 'schedule.cron')
  GROUP BY 1 HAVING count(*) = 9
records:
  - {name: '({{found}}\.)?(job|job_common|archive)', with: [state, retry_limit, singleton_key, keep_until]}
  - {name: '({{found}}\.)?queue', with: [policy, retry_limit, dead_letter]}
  - {name: '({{found}}\.)?version', with: [version, cron_on]}
  - {name: '({{found}}\.)?schedule', with: [cron, timezone, options]}
  - {name: '({{found}}\.)?instance', with: [node_version, heartbeat_on, supervise]}
  - {name: '({{found}}\.)?queue_stats', with: [queued_count, active_count, captured_on]}
  - {name: '({{found}}\.)?job_dependency', with: [child_name, child_id, parent_name, parent_id]}
  - {name: '{{found}}\.warning', with: [type, message, data, created_on]} # without the schema, it may be a table of the service
  - {name: 'NOTIFY pgboss_[0-9a-f]{24}', with: [value]} # wakes the workers of a queue
# All that touch its schema, except the INSERT that adds a job.
steps: >-
  (UPDATE|DELETE FROM) {{found}}\.|INTO {{found}}\.(queue_stats|instance|warning|bam)\b|\A\s*SELECT\b[^;]*[ (']{{found}}\.|^select round\(date_part\('epoch', .*\) \* 1000\) as time|^LISTEN "pgboss_[0-9a-f]{24}"
count: |
  SELECT name,
    count(*) FILTER (WHERE state = 'retry' OR state = 'created' AND start_after < now() + interval '1 minute'),
    count(*) FILTER (WHERE state = 'active'),
    count(*) FILTER (WHERE state = 'failed'),
    count(*) FILTER (WHERE state = 'created' AND start_after >= now() + interval '1 minute')
  FROM {{found}}.job
  WHERE name NOT LIKE '\_\_pgboss\_\_%' AND name NOT IN (SELECT dead_letter FROM {{found}}.queue WHERE dead_letter IS NOT NULL)
  GROUP BY name
hurry: |
  UPDATE {{found}}.job SET start_after = now() WHERE id IN (
    SELECT id FROM {{found}}.job
    WHERE start_after > now() AND (state = 'retry' OR state = 'created' AND start_after < now() + interval '1 minute')
    FOR UPDATE SKIP LOCKED)
# As failJobsByTimeout does: a job without another attempt fails.
release: |
  UPDATE {{found}}.job
  SET state = (CASE WHEN retry_count < retry_limit THEN 'retry' ELSE 'failed' END)::{{found}}.job_state, start_after = now()
  WHERE id IN (SELECT id FROM {{found}}.job WHERE state = 'active' FOR UPDATE SKIP LOCKED)
clear: |
  DELETE FROM {{found}}.job WHERE state <> 'completed' RETURNING 1
# A retry would not wait, so it becomes a new job. The policy of its queue may allow only one of those.
postpone: |
  DO $$ DECLARE retry uuid; BEGIN
    FOR retry IN SELECT id FROM {{found}}.job WHERE state = 'retry' LOOP
      BEGIN
        UPDATE {{found}}.job SET state = 'created' WHERE id = retry;
      EXCEPTION WHEN unique_violation THEN
        UPDATE {{found}}.job SET state = 'cancelled' WHERE id = retry;
      END;
    END LOOP;
    UPDATE {{found}}.job SET start_after = greatest(start_after, now() + interval '1 day') WHERE state = 'created';
  END $$
