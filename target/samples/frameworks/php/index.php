<?php

declare(strict_types=1);

function answer(int $status, array $body): never
{
    http_response_code($status);
    header('Content-Type: application/json');
    exit(json_encode($body));
}

if (getenv('BUG') === 'find-first') {
    require 'mistake.php';
}

$key = $_SERVER['HTTP_IDEMPOTENCY_KEY'] ?? '';
if ($key === '') {
    answer(400, ['error' => 'Idempotency-Key is missing']);
}
$cents = json_decode(file_get_contents('php://input'))->cents;

// The unique key lets one request insert the row. A duplicate waits until that request has committed, and then inserts nothing.
$db = new PDO('pgsql:');
$insert = $db->prepare('INSERT INTO payments (idempotency_key, cents) VALUES (?, ?) ON CONFLICT DO NOTHING');
$insert->execute([$key, $cents]);
$find = $db->prepare('SELECT id, cents FROM payments WHERE idempotency_key = ?');
$find->execute([$key]);
$payment = $find->fetch(PDO::FETCH_ASSOC);
if ($payment['cents'] !== $cents) {
    answer(422, ['error' => 'this key belongs to another payment']);
}
answer(201, $payment);
