-- Keeps scripts away from two memory errors of Lua 5.1.5. Returns replacements for loadstring and unpack.
local byte, dump, find, match, rep, sub = string.byte, string.dump, string.find, string.match, string.rep, string.sub
local loadstring, tonumber, type, unpack = loadstring, tonumber, type, unpack

-- CVE-2014-5461: a call of function(a, b, ...) reserves its stack space before it adds the missing arguments, and has only one slot
-- to spare. Such functions are rewritten, and the compiler's output must then prove that none is left.
-- A function that never uses its ... has the flag NEEDS_ARG, with which Lua reserves the space a second time.
local NEEDS_ARG = 4
local BOOLEAN, NUMBER, STRING = 1, 3, 4

-- The layout of a compiled chunk is that of Lua's ldump.c.
local function has_unsafe_function(chunk)
  local code = dump(chunk)
  local is_little_endian, int_bytes, size_bytes, instruction_bytes, number_bytes = byte(code, 7, 11)
  assert(is_little_endian == 1)
  local at, found = 13, false

  local function skip(bytes)
    at = at + bytes
  end

  local function read(bytes)
    local value = 0
    for i = at + bytes - 1, at, -1 do
      value = value * 256 + byte(code, i)
    end
    skip(bytes)
    return value
  end

  local function read_function()
    skip(read(size_bytes) + 2 * int_bytes + 1) -- The source's name, two line numbers and the number of upvalues.
    local parameters, flags = byte(code, at, at + 1)
    found = found or (parameters > 1 and flags > 0 and flags < NEEDS_ARG)
    skip(3)
    skip(read(int_bytes) * instruction_bytes)
    for _ = 1, read(int_bytes) do
      local kind = read(1)
      skip(kind == STRING and read(size_bytes) or kind == NUMBER and number_bytes or kind == BOOLEAN and 1 or 0)
    end
    for _ = 1, read(int_bytes) do
      read_function()
    end
    skip(read(int_bytes) * int_bytes) -- The line of each instruction.
    for _ = 1, read(int_bytes) do
      skip(read(size_bytes) + 2 * int_bytes) -- A local variable.
    end
    for _ = 1, read(int_bytes) do
      skip(read(size_bytes)) -- The name of an upvalue.
    end
  end

  read_function()
  assert(at == #code + 1)
  return found
end

-- Returns the last position of the word, string, comment or symbol that starts at a position. The text must be valid Lua.
local function token_end(text, at)
  local first = sub(text, at, at)
  local level = match(text, "^%[(=*)%[", at) or match(text, "^%-%-%[(=*)%[", at)
  if level then
    return (select(2, find(text, "]" .. level .. "]", at, true)))
  elseif first == '"' or first == "'" then
    at = find(text, "[\\" .. first .. "]", at + 1)
    while sub(text, at, at) ~= first do
      at = find(text, "[\\" .. first .. "]", at + 2)
    end
    return at
  end
  return (match(text, "^[%w_]+()", at) or match(text, "^%-%-[^\r\n]*()", at) or match(text, "^%.%.%.()", at) or at + 1) - 1
end

-- Source text for the arguments after the first ones. It cannot use select, which a script may have shadowed.
local function arguments_after(count)
  return "(function(...) local function rest(_, ...) return ... end return " .. rep("rest(", count) .. "..." .. rep(")", count) .. " end)(...)"
end

-- Turns  function(a, b, ...) BODY end  into  function(...) local a, b, arg = ... return (function(...) BODY end)(OTHER ARGUMENTS) end,
-- on the same lines. The inner function has its own arg.
local function without_named_parameters(text)
  local tokens, block_ends, header, at = {}, {}, nil, 1
  while at <= #text do
    local token = sub(text, at, token_end(text, at))
    at = at + #token
    if token == "function" or token == "do" or token == "if" then
      block_ends[#block_ends + 1] = "end"
      header = token == "function" and {names = 0, self = 0}
    elseif token == "end" then
      token = table.remove(block_ends)
    elseif header and token == ":" then
      header.self = 1
    elseif header and token == "," then
      header.names = header.names + 1
    elseif header and (token == "(" or token == "...") then
      header[token] = #tokens + 1
    elseif header and token == ")" then
      if header["..."] and header.self + header.names > 1 then
        tokens[header["("]], tokens[header["..."]], token = "(...) local ", "arg = ...", " return (function(...)"
        block_ends[#block_ends] = "end)(" .. arguments_after(header.names) .. ") end"
      end
      header = nil
    end
    tokens[#tokens + 1] = token
  end
  return table.concat(tokens)
end

local function guarded_loadstring(text, name)
  local chunk, problem = loadstring(text, name)
  if chunk and find(text, "...", 1, true) and has_unsafe_function(chunk) then
    chunk, problem = loadstring(without_named_parameters(text), name or text)
    if chunk and has_unsafe_function(chunk) then
      return nil, "a function with ... can have at most one named parameter"
    end
  end
  return chunk, problem
end

-- CVE-2025-46817: unpack computes the number of its results in a C int, which can overflow.
local INDEX_MAX, RESULTS_MAX = 2 ^ 31 - 1, 8000

local function guarded_unpack(...)
  local list, first, last = ...
  if type(list) ~= "table" then
    error("bad argument #1 to 'unpack' (table expected, got " .. type(list) .. ")", 2)
  end
  first, last = tonumber(first) or 1, tonumber(last) or #list
  -- This also refuses NaN.
  if not (first >= -INDEX_MAX and first <= INDEX_MAX and last >= -INDEX_MAX and last <= INDEX_MAX) then
    error("bad argument to 'unpack' (an index must fit into 32 bits)", 2)
  elseif last - first >= RESULTS_MAX then
    error("too many results to unpack", 2)
  end
  return unpack(...)
end

return guarded_loadstring, guarded_unpack
