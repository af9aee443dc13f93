<?php

// Payments that are protected by Symfony's Lock: whoever has the lock of a key looks for the payment, and makes it if there is none.

declare(strict_types=1);

use Symfony\Component\Lock\LockFactory;
use Symfony\Component\Lock\Store\RedisStore;

require '/usr/share/php/Symfony/Component/Lock/autoload.php';

function answer(int $status, array $body): never
{
    http_response_code($status);
    header('Content-Type: application/json');
    exit(json_encode($body));
}

$key = $_SERVER['HTTP_IDEMPOTENCY_KEY'] ?? '';
if ($key === '') {
    answer(400, ['error' => 'Idempotency-Key is missing']);
}
$cents = json_decode(file_get_contents('php://input'))->cents;

$server = parse_url(getenv('REDIS_URL'));
$redis = new Redis();
$redis->connect($server['host'], $server['port']);
$lock = (new LockFactory(new RedisStore($redis)))->createLock("payment:$key", 10);
$lock->acquire(true);

$db = new PDO('pgsql:');
$db->beginTransaction();
$find = $db->prepare('SELECT id, cents FROM payments WHERE key = ?');
$find->execute([$key]);
$payment = $find->fetch(PDO::FETCH_ASSOC);
if (!$payment) {
    $insert = $db->prepare('INSERT INTO payments (key, cents) VALUES (?, ?) ON CONFLICT DO NOTHING RETURNING id, cents');
    $insert->execute([$key, $cents]);
    $payment = $insert->fetch(PDO::FETCH_ASSOC);
}
if (!$lock->isAcquired()) { // it has expired
    $db->rollBack();
    answer(503, ['error' => 'this took too long']);
}
$db->commit();
$lock->release();

if (!$payment) {
    answer(409, ['error' => 'another request makes this payment']);
}
if ($payment['cents'] !== $cents) {
    answer(422, ['error' => 'this key belongs to another payment']);
}
answer(201, $payment);
