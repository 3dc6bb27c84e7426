<?php
// The job of Laravel's cache, lock and rate limiter. bench/clients/redis-libraries.sh passes the library, a directory
// and two ports.
require 'Illuminate/Cache/autoload.php';
require 'Illuminate/Redis/autoload.php';

use Illuminate\Cache\{RateLimiter, RedisStore, Repository};
use Illuminate\Redis\RedisManager;

[, $library, $directory] = $argv;
// Database 1 is the default of Laravel's cache.
$caches = array_map(fn ($port) => new Repository(new RedisStore(
    new RedisManager(null, 'phpredis', ['default' => ['host' => '127.0.0.1', 'port' => (int) $port, 'database' => 1]]))),
    array_slice($argv, 3));
$acknowledged = $unknown = 0;

function check(bool $condition, string $problem): void
{
    if (!$condition) {
        fwrite(STDERR, "$problem\n");
        exit(1);
    }
}

$runUntil = function (callable $isDone) use ($caches, &$acknowledged, &$unknown) {
    while (!$isDone()) {
        try {
            $lock = $caches[0]->lock("lock$unknown", 60);
            if ($lock->get()) {
                check(!$caches[1]->lock("lock$unknown", 60)->get(), 'the lock has two holders');
                $lock->release();
            }
            (new RateLimiter($caches[$acknowledged % 2]))->hit('user', 3600);
            $acknowledged++;
        } catch (RedisException $e) {
            $unknown++;
            fwrite(STDERR, $e->getMessage() . "\n");
        }
        usleep(20000);
    }
};
check($caches[0]->add('added', 'first', 3600) && !$caches[1]->add('added', 'second', 3600), 'add is not exclusive');
$runUntil(function () use (&$acknowledged) { return $acknowledged >= 20; });
touch("$directory/$library.ready");
$runUntil(fn () => file_exists("$directory/failed-over"));
$enough = $acknowledged + 20;
$runUntil(function () use (&$acknowledged, $enough) { return $acknowledged >= $enough; });

$limiter = new RateLimiter($caches[0]);
$count = (int) $limiter->attempts('user');
$report = "counted $count of $acknowledged acknowledged and $unknown unknown";
check($count >= $acknowledged && $count <= $acknowledged + $unknown, $report);
check($limiter->tooManyAttempts('user', $count) && !$limiter->tooManyAttempts('user', $count + 1), 'the limit does not hold');
check($caches[1]->get('added') === 'first', 'a cached value is lost');
check($caches[0]->flush() && $caches[1]->get('added') === null, 'flush has left a value');
echo "$report\n";
