-- Builds the globals that scripts see, and returns the functions that compile and run a script.
-- Scripts get only what is listed here. They cannot reach the real globals, because getfenv, setfenv and debug are not listed.
local host, make_cjson, make_guards = ...
loadstring, unpack = make_guards()

local READ_ONLY = "Attempt to modify a readonly table"
-- The contents of each read-only view. They must never reach a script.
local protected = {}

local function refuse_change()
  error(READ_ONLY, 2)
end

-- The view is empty, so every assignment to it reaches __newindex.
local hidden_metatable = setmetatable({}, {__newindex = refuse_change, __metatable = false})
protected[hidden_metatable] = {}

local function read_only(contents)
  local view = setmetatable({}, {__index = contents, __newindex = refuse_change, __metatable = hidden_metatable})
  protected[view] = contents
  return view
end

local function unless_protected(change)
  return function(target, ...)
    if protected[target] then
      error(READ_ONLY, 2)
    end
    return change(target, ...)
  end
end

local visible = setmetatable({}, {
  __index = function(_, name)
    error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
  end
})
local globals = read_only(visible)

-- Lua does not verify bytecode, so loading it would let a script run native code.
local function load_text(text, name)
  if type(text) ~= "string" or string.byte(text, 1) == 27 then
    return nil, "only Lua source text can be loaded"
  end
  local chunk, problem = loadstring(text, name)
  return chunk and setfenv(chunk, globals), problem
end

local redis = {
  call = host.call,
  pcall = host.pcall,
  LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
  REPL_NONE = 0, REPL_AOF = 1, REPL_SLAVE = 2, REPL_REPLICA = 2, REPL_ALL = 3,
  REDIS_VERSION = "7.2.0", REDIS_VERSION_NUM = 0x070200,
}

local function raise(text)
  error({err = "ERR " .. text})
end

local function is_text(value)
  return type(value) == "string" or type(value) == "number"
end

function redis.error_reply(...)
  local text = ...
  if select("#", ...) ~= 1 or type(text) ~= "string" then
    return {err = "ERR wrong number or type of arguments"}
  end
  text = string.match(text, "^%-?(.-)[\r\n]*$")
  -- The first of several words is the error's code.
  return {err = string.find(text, " ", 1, true) and text or text == "" and "ERR" or "ERR " .. text}
end

function redis.status_reply(...)
  local text = ...
  if select("#", ...) ~= 1 or type(text) ~= "string" then
    return {err = "ERR wrong number or type of arguments"}
  end
  return {ok = text}
end

function redis.sha1hex(...)
  if select("#", ...) ~= 1 then
    raise("wrong number of arguments")
  end
  return host.sha1(is_text(...) and ... .. "" or "")
end

function redis.log(level, ...)
  if select("#", ...) == 0 then
    raise("redis.log() requires two arguments or more.")
  end
  if type(level) ~= "number" or level < redis.LOG_DEBUG or level > redis.LOG_WARNING then
    raise("Invalid debug level.")
  end
  local words = {}
  for i = 1, select("#", ...) do
    local word = select(i, ...)
    words[#words + 1] = is_text(word) and word or nil
  end
  host.log(table.concat(words, " "))
end

function redis.setresp(version)
  if version ~= 2 and version ~= 3 then
    raise("RESP version must be 2 or 3.")
  end
  host.setresp(version)
end

function redis.replicate_commands()
  return true
end

function redis.set_repl(flags)
  if flags ~= redis.REPL_ALL then
    raise("Invalid replication flags. Tenure replicates every write, so it accepts only REPL_ALL.")
  end
end

function math.random(...)
  local count, low, high = select("#", ...), ...
  if count == 0 then
    return host.random()
  elseif count > 2 then
    error("wrong number of arguments", 2)
  elseif count == 1 then
    low, high = 1, low
  end
  low, high = math.modf(low), (math.modf(high))
  if low > high then
    error("bad argument #" .. count .. " to 'random' (interval is empty)", 2)
  end
  return math.floor(host.random() * (high - low + 1)) + low
end

function math.randomseed(seed)
  host.seed((math.modf(seed)))
end

-- As in Redis, the error of a command is caught as its text.
local function unwrap(succeeded, ...)
  local problem = ...
  if not succeeded and type(problem) == "table" and type(rawget(problem, "err")) == "string" then
    return false, problem.err
  end
  return succeeded, ...
end

string.dump = nil
table.insert = unless_protected(table.insert)

for name in string.gmatch("assert error gcinfo ipairs rawequal select tonumber tostring type unpack xpcall _VERSION", "%S+") do
  visible[name] = _G[name]
end
local cjson, reset_cjson = make_cjson(host.null, protected)
for name, library in pairs({redis = redis, cjson = cjson, string = string, table = table, math = math, coroutine = coroutine}) do
  visible[name] = read_only(library)
end
visible._G = globals
visible.loadstring = load_text
visible.rawset = unless_protected(rawset)
visible.setmetatable = unless_protected(setmetatable)
getmetatable("").__metatable = read_only({__index = visible.string})

-- These functions ignore __index, so they would find every view empty.
local function reading_contents(name, read)
  return function(target, ...)
    if type(target) ~= "table" then
      error("bad argument #1 to '" .. name .. "' (table expected, got " .. type(target) .. ")", 2)
    end
    return read(protected[target] or target, ...)
  end
end

visible.next = reading_contents("next", next)
visible.rawget = reading_contents("rawget", rawget)
table.foreach = reading_contents("foreach", table.foreach)

function visible.pairs(target)
  if type(target) ~= "table" then
    error("bad argument #1 to 'pairs' (table expected, got " .. type(target) .. ")", 2)
  end
  return protected[target] and visible.next or next, target, nil
end

function visible.getmetatable(...)
  local target = ...
  if protected[target] and target ~= globals then
    return nil
  end
  return getmetatable(...)
end

function visible.pcall(...)
  return unwrap(pcall(...))
end

-- The options that change the collector would outlast the script.
function visible.collectgarbage(option, ...)
  if option ~= nil and option ~= "collect" and option ~= "count" and option ~= "step" then
    error("bad argument #1 to 'collectgarbage' (invalid option)", 2)
  end
  return collectgarbage(option, ...)
end

local compiled = {}

-- Returns an error reply, or nothing.
local function compile(text)
  if not compiled[text] then
    -- The node has checked a first line such as "#!lua flags=no-writes".
    local chunk, problem = load_text((string.gsub(text, "^#![^\n]*", "")), "@user_script")
    if not chunk then
      return {err = "ERR Error compiling script (new function): " .. problem}
    end
    compiled[text] = chunk
  end
end

local failed_line

-- It runs where the error was raised. Without the debug library, only error itself can name the line of a caller.
local function describe(problem)
  for level = 3, 20 do
    failed_line = failed_line or string.match(select(2, pcall(error, "", level)), "^user_script:(%d+):")
  end
  if type(problem) ~= "table" then
    return "ERR " .. tostring(problem)
  end
  return type(rawget(problem, "err")) == "string" and problem.err or "ERR unknown error"
end

local function run(text, keys, arguments)
  local refusal = compile(text)
  if refusal then
    return refusal
  end
  visible.KEYS, visible.ARGV, failed_line = keys, arguments, nil
  local succeeded, result = xpcall(compiled[text], describe)
  visible.KEYS, visible.ARGV = nil, nil
  reset_cjson()
  if succeeded then
    return result
  end
  local where = failed_line and ", on @user_script:" .. failed_line .. "." or ""
  -- Lua reports a lack of memory, and a failure of describe, without calling describe.
  local code = (result == "not enough memory" or result == "error in error handling") and "ERR " or ""
  return {err = code .. result .. " script: " .. host.sha1(text) .. where}
end

return compile, run
